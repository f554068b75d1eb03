#include "node/security/start_checks.h"

#include <algorithm>
#include <string>

#include "base/text.h"

namespace ringkv {
namespace {

constexpr uint64_t kFounderTokenLifetimeMs = uint64_t{24} * 3600 * 1000;

Grant grant_of_founding_token(const std::string& name) {
  return {name == "admin" ? Role::kAdmin : name == "monitor" ? Role::kMonitor : Role::kRead};
}

// The cluster gets the newest CA and the tokens of the secret, and no join token.
Result<FoundedSecurity> found_from_secret(const Keyring& keyring, RingSecurity security, uint64_t now_ms) {
  const std::string authority = keyring.secret_authorities().back();
  if (!keyring.validity_of(authority).includes(now_ms)) {
    return invalid_argument(
        "the CA in --cluster-secret-file is not valid at this machine's time: set the clock, or make a new "
        "secret");
  }
  security.authorities = {{authority}};
  for (const FoundingToken& token : keyring.secret_tokens())
    security.tokens.push_back(
        {token.id, token.name, {grant_of_founding_token(token.name)}, token.secret_hash, now_ms});
  std::sort(security.tokens.begin(), security.tokens.end(),
            [](const ApiToken& one, const ApiToken& other) { return one.name < other.name; });
  return FoundedSecurity{security, {}};
}

Status check_secret_fits(const RingDescription& ring, const Identity& self, const Keyring* keyring) {
  if (ring.has_cluster_secret() == has_cluster_secret(keyring)) return {};
  return invalid_argument(cat(
      "the cluster of ", self.name,
      ring.has_cluster_secret()
          ? " was founded from a cluster secret, so every start needs --cluster-secret-file"
          : " was not founded from a cluster secret, and can't adopt one: leave out --cluster-secret-file"));
}

}  // namespace

Result<FoundedSecurity> found_security(Keyring& keyring, const Identity& founder, uint64_t now_ms) {
  const OwnCertificate own = keyring.certificate();
  const uint64_t start_ms = own.domain.empty() ? 0 : own.starts_at_ms;
  RingSecurity security{.mode = TlsMode::kRequired,
                        .domain = own.domain,
                        .keys = {{founder.disk, founder.name, own.fingerprint, start_ms, start_ms}}};
  if (has_cluster_secret(&keyring)) return found_from_secret(keyring, std::move(security), now_ms);
  const TokenSecret token = draw_token_secret(keyring);
  security.join_tokens = {{token.id, token.hash(), now_ms + kFounderTokenLifetimeMs}};
  if (own.domain.empty()) {
    const Result<std::string> authority = keyring.make_authority(founder.cluster, now_ms);
    if (!authority.ok()) return authority.status();
    security.authorities.push_back({*authority});
  }
  return FoundedSecurity{security, token};
}

Status check_keyring_fits(const RingDescription& ring, const Identity& self, const Keyring* keyring) {
  const RingSecurity& security = ring.security;
  if (Status status = check_secret_fits(ring, self, keyring); !status.ok()) return status;
  if (!security.is_on()) return {};
  const OwnCertificate own = keyring == nullptr ? OwnCertificate() : keyring->certificate();
  if (own.domain != security.domain) {
    return invalid_argument(
        security.domain.empty()
            ? cat("the cluster of ", self.name,
                  " has its own CA: leave out --tls-cert, --tls-key, --tls-ca and --tls-domain")
            : cat("the cluster of ", self.name,
                  " uses your own PKI: start it with --tls-cert, --tls-key, --tls-ca and --tls-domain ",
                  security.domain));
  }
  const NodeKey* key = security.find_key(self.disk);
  if (!security.domain.empty()) {
    if (key != nullptr && own.starts_at_ms >= key->admitted_start_ms) return {};
    return invalid_argument(cat("--tls-cert is older than the certificate that ", self.name,
                                " was admitted with, so the other members would refuse it: use a newer one"));
  }
  if (key != nullptr && own.fingerprint == key->fingerprint) return {};
  return invalid_argument(cat("the cluster of ", self.name,
                              " uses TLS, but tls/node.key in the data directory is ",
                              keyring == nullptr ? "missing" : "not the key that the ring lists for it",
                              ". Put the right file back. If that is lost, or the node has left the cluster, "
                              "empty the directory and join ",
                              ring.has_cluster_secret() ? "again" : "with a join token"));
}

Status check_tls_is_required(const RingSecurity& security) {
  if (security.mode == TlsMode::kRequired) return {};
  return invalid_argument(
      cat("the cluster's TLS mode is ", name_of(security.mode),
          ", so whoever reaches this node could read and change everything. No option changes the mode of an "
          "existing cluster. To require TLS, start each node with ",
          security.is_on() ? "--insecure-network, run "
                           : "--tls and --insecure-network, run `kvctl tls enable` and ",
          "`kvctl tls require`, and then remove --insecure-network (docs/security.md)"));
}

}  // namespace ringkv
