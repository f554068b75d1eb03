#include "runtime/tls/tls_keyring.h"

#include <algorithm>
#include <utility>

#include "base/environment/listeners.h"
#include "base/text.h"
#include "runtime/private_files.h"
#include "runtime/tls/tls_certificate.h"
#include "runtime/tls/tls_pem.h"
#include "runtime/tls/tls_random.h"
#include "runtime/tls/tls_sniffer.h"
#include "runtime/tls/tls_stream.h"
#include "runtime/tls/tls_trust.h"

namespace ringkv {
namespace {

constexpr std::string_view kJoinTokenFile = "join.token";
// Browsers and connection pools connect before they have a request. The HTTP port waits this long for one.
constexpr Duration kHttpSilenceLimit = std::chrono::seconds(60);

}  // namespace

struct TlsKeyring::Presented {
  TlsContext context;
  std::shared_ptr<const TrustedRoots> operator_roots;
};

TlsKeyring::TlsKeyring(KeyringHost host) : host_(std::move(host)) {}
TlsKeyring::~TlsKeyring() = default;

std::string TlsKeyring::secret_bytes(size_t count) { return secret_random_bytes(count); }

std::string TlsKeyring::kept_join_token() const {
  const Result<std::string> text = read_small_file(host_.directory / kJoinTokenFile);
  return text.ok() ? std::string(without_blanks(*text)) : std::string();
}

Status TlsKeyring::keep_join_token(std::string_view token) {
  const std::filesystem::path path = host_.directory / kJoinTokenFile;
  return token.empty() ? remove_private_file(path) : write_private_file(path, cat(token, "\n"));
}

std::unique_ptr<Stream> TlsKeyring::open_stream(int socket, const StreamOrigin& origin) const {
  if (!origin.listener)
    return origin.expected.encrypted ? open_tls(socket, origin, {}) : open_plain_stream(socket, origin);
  const ListenerId listener = *origin.listener;
  return open_sniffing_stream(socket,
                              listener == kHttpListener.id ? kHttpSilenceLimit : Stream::kHandshakeWithin,
                              [this, socket, listener](std::string already_read) {
                                return open_tls(socket, {.listener = listener}, std::move(already_read));
                              });
}

std::unique_ptr<Stream> TlsKeyring::open_tls(int socket, const StreamOrigin& origin,
                                             std::string already_read) const {
  using Side = TlsStreamSettings::Side;
  Side side = Side::kDials;
  // A browser that is asked for a certificate makes its user choose one.
  if (origin.listener)
    side = origin.listener == kHttpListener.id ? Side::kAccepts : Side::kAcceptsAndAsksForCertificate;
  const auto judge = [this, expected = origin.expected](const Certificates& chain) {
    return with_expected_key(identity_proved_by(chain, presented_->operator_roots.get(), now_ms()), expected);
  };
  return open_tls_stream(socket, {.context = presented_->context,
                                  .side = side,
                                  .judge = judge,
                                  .dialed = origin.dialed,
                                  .already_read = std::move(already_read)});
}

Status TlsKeyring::present(const KeyAndChain& own, std::shared_ptr<const TrustedRoots> operator_roots,
                           std::string domain) {
  Result<TlsContext> context = make_tls_context(&own);
  if (!context.ok()) return context.status();
  figures_.node_expires_at_ms = expiry_ms_of(own.chain.front());
  Validity issuers;
  for (size_t i = 1; i < own.chain.size(); ++i) {
    issuers.starts_at_ms = std::max(issuers.starts_at_ms, start_ms_of(own.chain[i]));
    issuers.expires_at_ms = std::min(issuers.expires_at_ms, expiry_ms_of(own.chain[i]));
  }
  figures_.ca_expires_at_ms = own.chain.size() > 1 ? issuers.expires_at_ms : 0;
  const Certificate& leaf = own.chain.front();
  const bool has_root = own.chain.size() > 1 || operator_roots != nullptr;
  certificate_ = {.fingerprint = key_fingerprint(leaf),
                  .domain = std::move(domain),
                  .root = has_root ? certificate_hash(own.chain.back()) : "",
                  .starts_at_ms = start_ms_of(leaf),
                  .expires_at_ms = expiry_ms_of(leaf),
                  .issuers = issuers};
  presented_ = std::make_unique<const Presented>(Presented{*std::move(context), std::move(operator_roots)});
  return {};
}

void TlsKeyring::report_certificate(std::string_view action, std::string_view what_happened) const {
  const std::string expiry = date_for_messages(certificate_.expires_at_ms);
  host_.log.info("tls", cat(what_happened, "; it expires on ", expiry,
                            ", and this node's key has the fingerprint ", certificate_.fingerprint));
  host_.audit({.who = host_.node_name,
               .action = std::string(action),
               .target = cat("key ", certificate_.fingerprint,
                             certificate_.root.empty() ? ", self-signed" : "", ", until ", expiry),
               .outcome = "ok"});
}

void TlsKeyring::report_failed_reload(const Status& why) {
  ++figures_.reload_failures;
  host_.log.error("tls",
                  cat("the reload of the TLS files failed, and the old ones stay in use: ", why.message()));
  host_.audit({.who = host_.node_name,
               .action = "reload-certificate",
               .target = files().certificate,
               .outcome = why.to_string()});
}

}  // namespace ringkv
