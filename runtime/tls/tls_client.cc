#include "runtime/tls/tls_client.h"

#include <chrono>
#include <functional>
#include <memory>
#include <utility>

#include "base/text.h"
#include "runtime/tls/tls_certificate.h"
#include "runtime/tls/tls_names.h"
#include "runtime/tls/tls_pem.h"
#include "runtime/tls/tls_stream.h"
#include "runtime/tls/tls_trust.h"
#include "util/address.h"

namespace ringkv {
namespace {

// The chain is never empty, because TLS 1.3 has no anonymous servers.
using ServerCheck = std::function<Status(const Certificates& chain, const Address& dialed)>;

Result<StreamOpener> checking_opener(const KeyAndChain* own, const ServerCheck& check) {
  const Result<TlsContext> context = make_tls_context(own);
  if (!context.ok()) return invalid_argument(cat("TLS can't be set up: ", context.status().message()));
  return StreamOpener([context = *context, check](int socket, const StreamOrigin& origin) {
    const auto judge = [check, origin](const Certificates& chain) -> Result<VerifiedIdentity> {
      if (Status status = check(chain, origin.dialed); !status.ok()) return status;
      return with_expected_key({.name = key_fingerprint(chain.front()), .encrypted = true}, origin.expected);
    };
    return open_tls_stream(socket, {.context = context, .judge = judge, .dialed = origin.dialed});
  });
}

Status check_server(const TrustedRoots& roots, const Certificates& chain, const Address& dialed) {
  const Result<HostPort> address = host_port_from(dialed);
  const std::string host = address.ok() ? certificate_host(address->host) : "";
  if (host.empty()) return forbidden(cat(display_key(dialed), " has no host to check a certificate against"));
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  const Result<Certificates> path =
      roots.verify(chain, {static_cast<uint64_t>(now.count()), ChainDemands::Purpose::kServer, host});
  if (path.ok()) return {};
  return forbidden(cat("the certificate of ", dialed, " was refused: ", path.status().message()));
}

Result<StreamOpener> opener_that_trusts(const std::string& ca_pem) {
  Result<Certificates> certificates = certificates_from_pem(ca_pem, "the CA bundle");
  if (!certificates.ok()) return certificates.status();
  const auto roots = std::make_shared<const TrustedRoots>(*std::move(certificates));
  return checking_opener(nullptr, [roots](const Certificates& chain, const Address& dialed) {
    return check_server(*roots, chain, dialed);
  });
}

Result<StreamOpener> opener_for_own_node(const TlsClientSettings& settings) {
  const Result<KeyAndChain> own = read_key_and_chain(settings.key_file, settings.certificate_file);
  if (!own.ok()) return own.status();
  return checking_opener(&*own, [fingerprint = key_fingerprint(own->chain.front()), file = settings.key_file](
                                    const Certificates& chain, const Address& dialed) {
    if (key_fingerprint(chain.front()) == fingerprint) return Status();
    return forbidden(cat("the node at ", dialed, " does not have the key in ", file,
                         ": it is another node, or it has not loaded that file yet"));
  });
}

}  // namespace

Result<StreamOpener> tls_client_opener(const TlsClientSettings& settings) {
  if (settings.certificate_file.empty() && settings.key_file.empty())
    return opener_that_trusts(settings.ca_pem);
  if (!settings.ca_pem.empty() || settings.certificate_file.empty() || settings.key_file.empty())
    return invalid_argument("a TLS client needs either a CA bundle, or both a certificate and its key");
  return opener_for_own_node(settings);
}

}  // namespace ringkv
