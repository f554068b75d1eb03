#include "tools/kvctl/redis/stream.h"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <thread>

#include "util/file_io.h"

namespace ringkv::tools {
namespace {

std::string last_stream_error() {
  const auto error = ERR_peek_error();
  if (ERR_SYSTEM_ERROR(error)) return std::strerror(ERR_GET_REASON(error));
  if (const char* reason = error == 0 ? nullptr : ERR_reason_error_string(error)) return reason;
  if (errno == EAGAIN || errno == EINPROGRESS) return "it did not answer within the time of --timeout";
  return errno == 0 ? "it closed the connection" : std::strerror(errno);
}

// A call on a socket with a timeout is interrupted when the process is stopped and continued.
template <class Call>
bool succeeds(Call call) {
  do {
    ERR_clear_error();
    errno = 0;
    if (call() > 0) return true;
  } while (errno == EINTR);
  return false;
}

Result<FileDescriptor> connect_socket(const HostPort& address, std::chrono::milliseconds timeout) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int error =
          ::getaddrinfo(address.host.c_str(), std::to_string(address.port).c_str(), &hints, &found))
    return unavailable(::gai_strerror(error));
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found, ::freeaddrinfo);
  const timeval limit{timeout.count() / 1000, timeout.count() % 1000 * 1000};
  const int on = 1;
  for (; found != nullptr; found = found->ai_next) {
    FileDescriptor socket(::socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
    if (!socket) continue;
    for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO})
      ::setsockopt(socket.number(), SOL_SOCKET, option, &limit, sizeof limit);
    ::setsockopt(socket.number(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    if (::connect(socket.number(), found->ai_addr, found->ai_addrlen) == 0) return socket;
  }
  return unavailable(last_stream_error());
}

Status load_certificates(SSL_CTX* context, const RedisOptions& options) {
  const int trusted = options.ca_file.empty() ? SSL_CTX_set_default_verify_paths(context)
                                              : SSL_CTX_load_verify_file(context, options.ca_file.c_str());
  if (trusted != 1) return invalid_argument("--source-ca: " + last_stream_error());
  if (options.certificate_file.empty()) return {};
  if (SSL_CTX_use_certificate_chain_file(context, options.certificate_file.c_str()) != 1)
    return invalid_argument("--source-cert: " + last_stream_error());
  if (SSL_CTX_use_PrivateKey_file(context, options.key_file.c_str(), SSL_FILETYPE_PEM) != 1)
    return invalid_argument("--source-key: " + last_stream_error());
  return {};
}

class SocketStream : public RedisStream {
 public:
  SocketStream(FileDescriptor socket, uint64_t bytes_per_second)
      : socket_(std::move(socket)),
        bytes_per_second_(bytes_per_second),
        chain_(BIO_new_socket(socket_.number(), BIO_NOCLOSE), BIO_free_all) {}

  Status start_tls(std::string host, const RedisOptions& options) {
    const std::unique_ptr<SSL_CTX, void (*)(SSL_CTX*)> context(SSL_CTX_new(TLS_client_method()),
                                                               SSL_CTX_free);
    if (!context) return unavailable(last_stream_error());
    SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION);
    SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, nullptr);
    if (Status status = load_certificates(context.get(), options); !status.ok()) return status;
    BIO* filter = BIO_new_ssl(context.get(), /*client=*/1);
    if (filter == nullptr) return unavailable(last_stream_error());
    chain_.reset(BIO_push(filter, chain_.release()));
    SSL* tls = nullptr;
    BIO_ctrl(filter, BIO_C_GET_SSL, 0, &tls);
    if (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(tls), host.c_str()) != 1) {
      if (SSL_set1_host(tls, host.c_str()) != 1) return unavailable(last_stream_error());
      SSL_ctrl(tls, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, host.data());
    }
    if (succeeds([tls] { return SSL_connect(tls); })) return {};
    if (const auto verdict = SSL_get_verify_result(tls); verdict != X509_V_OK) {
      return forbidden(std::string("its certificate is refused: ") + X509_verify_cert_error_string(verdict) +
                       "; check --source-ca and the host name");
    }
    return unavailable("the TLS handshake failed: " + last_stream_error() +
                       "; a port without TLS needs redis://");
  }

  Status send(std::string_view bytes) override {
    for (size_t sent = 0; !bytes.empty(); bytes.remove_prefix(sent)) {
      if (!succeeds([&] { return BIO_write_ex(chain_.get(), bytes.data(), bytes.size(), &sent); }))
        return unavailable(last_stream_error());
    }
    return {};
  }

  Result<std::string_view> receive() override {
    std::this_thread::sleep_until(next_read_at_);
    next_read_at_ = std::chrono::steady_clock::now();
    size_t size = 0;
    if (!succeeds([&] { return BIO_read_ex(chain_.get(), buffer_.data(), buffer_.size(), &size); }))
      return unavailable(last_stream_error());
    if (bytes_per_second_ != 0)
      next_read_at_ += std::chrono::microseconds(size * 1'000'000 / bytes_per_second_);
    return std::string_view(buffer_.data(), size);
  }

 private:
  const FileDescriptor socket_;
  const uint64_t bytes_per_second_;
  std::unique_ptr<BIO, void (*)(BIO*)> chain_;
  std::array<char, 65536> buffer_{};
  std::chrono::steady_clock::time_point next_read_at_;
};

}  // namespace

Result<std::unique_ptr<RedisStream>> dial_redis(const HostPort& address, const RedisOptions& options) {
  ERR_clear_error();
  Result<FileDescriptor> socket = connect_socket(address, options.timeout);
  if (!socket.ok()) return socket.status();
  auto stream = std::make_unique<SocketStream>(*std::move(socket), options.bytes_per_second);
  if (options.url.tls) {
    if (Status status = stream->start_tls(address.host, options); !status.ok()) return status;
  }
  return std::unique_ptr<RedisStream>(std::move(stream));
}

}  // namespace ringkv::tools
