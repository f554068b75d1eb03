// OpenSSL never touches the socket. It reads through a plain stream, at most once in each call of ours, and
// it writes into a buffer that we send. So several records share a system call, a write never raises SIGPIPE,
// and no sender can keep the loop inside OpenSSL.
#include "runtime/tls/tls_stream.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/check.h"
#include "base/text.h"
#include "runtime/tls/tls_names.h"
#include "util/address.h"

namespace ringkv {
namespace {

// OpenSSL allocates this buffer for each read, and jemalloc caches only blocks of up to 32 KiB in a thread.
constexpr size_t kReadAheadBytes = size_t{24} << 10;
constexpr size_t kSealedBytesMax = size_t{128} << 10;  // of plain text, for one system call
constexpr size_t kSealingOverheadMax = 512;
constexpr long kPeerChainBytesMax = long{32} << 10;

class TlsStream final : public Stream {
 public:
  TlsStream(int socket, TlsStreamSettings settings)
      : plain_(open_plain_stream(socket, {})), settings_(std::move(settings)) {
    const OpenSslScope scope;
    ssl_.reset(SSL_new(settings_.context.get()));
    BIO* bio = BIO_new(bio_method());
    CHECK(ssl_ != nullptr && bio != nullptr);
    BIO_set_data(bio, this);
    BIO_set_init(bio, 1);
    SSL_set_bio(ssl_.get(), bio, bio);
    if (settings_.side == TlsStreamSettings::Side::kAcceptsAndAsksForCertificate)
      SSL_set_verify(ssl_.get(), SSL_VERIFY_PEER, nullptr);
    if (dials()) {
      SSL_set_connect_state(ssl_.get());
      name_the_server();
    } else {
      SSL_set_accept_state(ssl_.get());
    }
  }

  Progress handshake() override {
    if (!identity_.encrypted) {
      if (Status status = advance_handshake(); !status.ok()) return {.failure = std::move(status)};
    }
    Progress sent = send_sealed();
    if (sent.failure.ok() && sent.wait == Wait::kNothing && !identity_.encrypted) sent.wait = Wait::kReadable;
    return sent;
  }

  VerifiedIdentity identity() const override { return identity_; }

  Progress read(std::span<char> buffer) override {
    may_receive_ = true;
    size_t total = 0;
    while (ended_.ok() && total < buffer.size()) {
      size_t bytes = 0;
      is_starved_ = false;
      if (SSL_read_ex(ssl_.get(), buffer.data() + total, buffer.size() - total, &bytes) != 1) {
        if (is_starved_) return {.bytes = total, .wait = Wait::kReadable};
        ended_ = why_it_ended();
      }
      total += bytes;
      if (SSL_has_pending(ssl_.get()) == 0) break;
    }
    // What came before the end is delivered first.
    return total > 0 ? Progress{.bytes = total} : Progress{.failure = ended_};
  }

  bool has_pending_input() const override { return !ended_.ok() || SSL_has_pending(ssl_.get()) == 1; }
  bool has_input_ended() const override { return !ended_.ok(); }

  // Bytes count as written only once their records have left. Until then the transport offers them again,
  // and we skip them.
  Progress write(std::string_view bytes) override {
    size_t total = 0;
    while (total < bytes.size()) {
      if (sealed_plain_bytes_ == 0) {
        const std::string_view piece = bytes.substr(total, kSealedBytesMax);
        sealed_.reserve(piece.size() + kSealingOverheadMax);
        if (SSL_write_ex(ssl_.get(), piece.data(), piece.size(), &sealed_plain_bytes_) != 1)
          return {.failure = why_it_ended()};
      }
      Progress sent = send_sealed();
      sent.bytes = total;
      if (!sent.failure.ok() || sent.wait != Wait::kNothing) return sent;
      total += std::exchange(sealed_plain_bytes_, 0);
    }
    return {.bytes = total};
  }

  void end_output() override {
    if (ended_.ok()) {
      const OpenSslScope scope;
      SSL_shutdown(ssl_.get());
    }
    send_sealed();
    plain_->end_output();
  }

 private:
  static TlsStream& of(BIO* bio) { return *static_cast<TlsStream*>(BIO_get_data(bio)); }

  static const BIO_METHOD* bio_method() {
    static const BIO_METHOD* const method = [] {
      BIO_METHOD* made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "ringkv");
      CHECK(made != nullptr);
      BIO_meth_set_read_ex(made, [](BIO* bio, char* into, size_t room, size_t* bytes) {
        BIO_clear_retry_flags(bio);
        *bytes = of(bio).receive({into, room});
        if (of(bio).is_starved_) BIO_set_retry_read(bio);
        return *bytes > 0 ? 1 : 0;
      });
      BIO_meth_set_write_ex(made, [](BIO* bio, const char* from, size_t size, size_t* bytes) {
        of(bio).sealed_.append(from, size);
        *bytes = size;
        return 1;
      });
      BIO_meth_set_ctrl(made,
                        [](BIO*, int command, long, void*) { return command == BIO_CTRL_FLUSH ? 1L : 0L; });
      return made;
    }();
    return method;
  }

  bool dials() const { return settings_.side == TlsStreamSettings::Side::kDials; }

  // Proxies may route by this name.
  void name_the_server() {
    const Result<HostPort> address = host_port_from(settings_.dialed);
    std::string host = address.ok() ? certificate_host(address->host) : "";
    if (is_dns_name(host) && !is_ip_address(host))
      SSL_ctrl(ssl_.get(), SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, host.data());
  }

  size_t receive(std::span<char> buffer) {
    if (!settings_.already_read.empty()) {
      const size_t bytes = settings_.already_read.copy(buffer.data(), buffer.size());
      settings_.already_read.erase(0, bytes);
      return bytes;
    }
    const Progress read = std::exchange(may_receive_, false) ? plain_->read(buffer) : Progress();
    if (!read.failure.ok()) socket_failure_ = read.failure;
    is_starved_ = read.bytes == 0 && socket_failure_.ok();
    constexpr size_t kTellingBytes = 4;
    if (first_bytes_.size() < kTellingBytes)
      first_bytes_.append(buffer.data(), std::min(read.bytes, kTellingBytes));
    return read.bytes;
  }

  Progress send_sealed() {
    if (sealed_.empty()) return {};
    const Progress sent = plain_->write(sealed_);
    if (!sent.failure.ok()) return sent;
    sealed_.erase(0, sent.bytes);
    if (!sealed_.empty()) return {.wait = Wait::kWritable};
    sealed_.shrink_to_fit();
    return {};
  }

  // Sets `identity_` once the handshake has succeeded. If the other end is refused, our last message is never
  // sent.
  Status advance_handshake() {
    const OpenSslScope scope;
    may_receive_ = true;
    is_starved_ = false;
    if (SSL_do_handshake(ssl_.get()) != 1) {
      if (is_starved_) return {};
      send_sealed();  // the alert
      return why_handshake_failed();
    }
    Certificates chain = share_certificates(SSL_get_peer_cert_chain(ssl_.get()));
    // On the accepting side, OpenSSL leaves the first certificate out of that chain.
    if (X509* leaf = SSL_get0_peer_certificate(ssl_.get()); leaf != nullptr && !dials())
      chain.insert(chain.begin(), share_certificate(leaf));
    Result<VerifiedIdentity> judged = std::exchange(settings_.judge, nullptr)(chain);
    if (!judged.ok()) return judged.status();
    identity_ = *std::move(judged);
    identity_.encrypted = true;
    return {};
  }

  Status why_handshake_failed() const {
    if (!dials()) return why_it_ended();
    if (first_bytes_.starts_with("HTTP"))
      return forbidden(cat(settings_.dialed, " speaks no TLS: it is a plain HTTP port"));
    if (!first_bytes_.empty() && first_bytes_[0] != SSL3_RT_HANDSHAKE && first_bytes_[0] != SSL3_RT_ALERT) {
      return forbidden(cat("the node at ", settings_.dialed, " speaks no TLS: it was started without --tls"));
    }
    if (!socket_failure_.ok())
      return unavailable(cat("the TLS handshake was cut off: ", socket_failure_.message()));
    return forbidden(cat("the TLS 1.3 handshake failed: ", take_openssl_error()));
  }

  Status why_it_ended() const {
    const std::string reason = take_openssl_error();
    if (!socket_failure_.ok()) return socket_failure_;
    const bool was_polite = (SSL_get_shutdown(ssl_.get()) & SSL_RECEIVED_SHUTDOWN) != 0;
    return unavailable(was_polite ? "the other side closed the connection" : cat("TLS failed: ", reason));
  }

  const std::unique_ptr<Stream> plain_;
  TlsStreamSettings settings_;
  VerifiedIdentity identity_;

  bool may_receive_ = false;  // This call has not read from the socket yet.
  bool is_starved_ = false;   // OpenSSL has asked for bytes that are not here yet.
  std::string first_bytes_;   // from the socket, to recognize a server without TLS
  Status socket_failure_;
  Status ended_;  // why nothing more can be read

  std::string sealed_;             // records that have not been sent
  size_t sealed_plain_bytes_ = 0;  // how much of the transport's output they stand for

  OpenSslPtr<SSL, SSL_free> ssl_;
};

bool present(SSL_CTX* context, const KeyAndChain& own) {
  if (SSL_CTX_use_certificate(context, own.chain.front().get()) != 1) return false;
  if (SSL_CTX_use_PrivateKey(context, own.key.get()) != 1) return false;
  return std::all_of(own.chain.begin() + 1, own.chain.end(), [&](const Certificate& issuer) {
    return SSL_CTX_add1_chain_cert(context, issuer.get()) == 1;
  });
}

}  // namespace

Result<TlsContext> make_tls_context(const KeyAndChain* own) {
  const OpenSslScope scope;
  TlsContext context = OpenSslPtr<SSL_CTX, SSL_CTX_free>(SSL_CTX_new(TLS_method()));
  SSL_CTX* const made = context.get();
  const bool is_usable = made != nullptr && SSL_CTX_set_min_proto_version(made, TLS1_3_VERSION) == 1 &&
                         SSL_CTX_set_max_proto_version(made, TLS1_3_VERSION) == 1 &&
                         (own == nullptr || present(made, *own));
  if (!is_usable) return invalid_argument(take_openssl_error());

  SSL_CTX_set_options(made, SSL_OP_NO_TICKET);
  SSL_CTX_set_num_tickets(made, 0);
  SSL_CTX_set_session_cache_mode(made, SSL_SESS_CACHE_OFF);
  SSL_CTX_set_max_early_data(made, 0);
  SSL_CTX_set_max_cert_list(made, kPeerChainBytesMax);
  SSL_CTX_set_mode(made, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN);
  SSL_CTX_set_read_ahead(made, 1);
  SSL_CTX_set_default_read_buffer_len(made, kReadAheadBytes);
  // TlsStreamSettings::judge takes the place of OpenSSL's check of the chain.
  SSL_CTX_set_verify(made, SSL_VERIFY_NONE, nullptr);
  SSL_CTX_set_cert_verify_callback(made, [](X509_STORE_CTX*, void*) { return 1; }, nullptr);
  return context;
}

std::unique_ptr<Stream> open_tls_stream(int socket, TlsStreamSettings settings) {
  return std::make_unique<TlsStream>(socket, std::move(settings));
}

}  // namespace ringkv
