#include "tools/kvctl/redis/stream.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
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

// A static OpenSSL knows only the paths of the distribution that built it.
int trust_machine_cas(SSL_CTX* context) {
  if (std::getenv("SSL_CERT_FILE") == nullptr && std::getenv("SSL_CERT_DIR") == nullptr &&
      ::access(X509_get_default_cert_file(), R_OK) != 0) {
    for (const char* bundle : {"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
                               "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/ca-bundle.pem",
                               "/etc/ssl/cert.pem"}) {
      if (SSL_CTX_load_verify_file(context, bundle) == 1) break;
    }
    ERR_clear_error();
  }
  return SSL_CTX_set_default_verify_paths(context);
}

// A cluster announces IP addresses by default, while its certificates may have only the name of the URL.
// The application data of the connection is that name.
int accept_url_host(int is_valid, X509_STORE_CTX* store) {
  const int error = X509_STORE_CTX_get_error(store);
  if (error != X509_V_ERR_IP_ADDRESS_MISMATCH && error != X509_V_ERR_HOSTNAME_MISMATCH) return is_valid;
  const auto* tls =
      static_cast<SSL*>(X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx()));
  const auto* name = static_cast<const char*>(SSL_get_ex_data(tls, 0));
  if (name == nullptr || X509_check_host(X509_STORE_CTX_get0_cert(store), name, 0, 0, nullptr) != 1) return 0;
  X509_STORE_CTX_set_error(store, X509_V_OK);
  return 1;
}

bool is_named_host(const std::string& host) {
  in6_addr unused{};
  return ::inet_pton(AF_INET, host.c_str(), &unused) != 1 &&
         ::inet_pton(AF_INET6, host.c_str(), &unused) != 1;
}

Status load_certificates(SSL_CTX* context, const RedisOptions& options) {
  const int trusted = options.ca_file.empty() ? trust_machine_cas(context)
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
    SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER, accept_url_host);
    if (Status status = load_certificates(context.get(), options); !status.ok()) return status;
    BIO* filter = BIO_new_ssl(context.get(), /*client=*/1);
    if (filter == nullptr) return unavailable(last_stream_error());
    chain_.reset(BIO_push(filter, chain_.release()));
    SSL* tls = nullptr;
    BIO_ctrl(filter, BIO_C_GET_SSL, 0, &tls);
    url_host_ = options.url.address.host;
    if (is_named_host(url_host_)) {
      SSL_set_ex_data(tls, 0, url_host_.data());
      SSL_ctrl(tls, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, url_host_.data());
    }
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
  std::string url_host_;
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
