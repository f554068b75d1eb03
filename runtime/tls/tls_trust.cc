#include "runtime/tls/tls_trust.h"

#include <openssl/x509v3.h>

#include <algorithm>
#include <ctime>
#include <iterator>
#include <utility>

#include "base/check.h"
#include "base/text.h"
#include "runtime/tls/tls_certificate.h"
#include "runtime/tls/tls_names.h"

namespace ringkv {
namespace {

constexpr int kIntermediatesMax = 8;
// Level 2 refuses SHA-1 signatures, and RSA keys of less than 2048 bits.
constexpr int kSecurityLevel = 2;

void free_borrowed_stack(STACK_OF(X509) * stack) { sk_X509_free(stack); }

bool set_demands(X509_VERIFY_PARAM* parameters, const ChainDemands& demands) {
  X509_VERIFY_PARAM_set_depth(parameters, kIntermediatesMax);
  X509_VERIFY_PARAM_set_auth_level(parameters, kSecurityLevel);
  if (demands.valid_at_ms) {
    X509_VERIFY_PARAM_set_time(parameters, static_cast<time_t>(*demands.valid_at_ms / 1000));
  } else {
    X509_VERIFY_PARAM_set_flags(parameters, X509_V_FLAG_NO_CHECK_TIME);
  }
  if (demands.purpose != ChainDemands::Purpose::kAny) {
    const bool is_server = demands.purpose == ChainDemands::Purpose::kServer;
    X509_VERIFY_PARAM_set_purpose(parameters, is_server ? X509_PURPOSE_SSL_SERVER : X509_PURPOSE_SSL_CLIENT);
  }
  if (demands.host.empty()) return true;
  if (is_ip_address(demands.host))
    return X509_VERIFY_PARAM_set1_ip_asc(parameters, demands.host.c_str()) == 1;
  X509_VERIFY_PARAM_set_hostflags(parameters,
                                  X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  // OpenSSL would take a leading dot to mean any name in that domain.
  return !demands.host.starts_with('.') &&
         X509_VERIFY_PARAM_set1_host(parameters, demands.host.data(), demands.host.size()) == 1;
}

std::string chain_fault(X509_STORE_CTX* check, const Certificate& leaf, const ChainDemands& demands) {
  Certificate culprit = share_certificate(X509_STORE_CTX_get_current_cert(check));
  if (culprit == nullptr) culprit = leaf;
  const std::string it =
      X509_STORE_CTX_get_error_depth(check) == 0 ? "it" : cat("its CA ", subject_of(culprit));
  switch (const int error = X509_STORE_CTX_get_error(check)) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return cat(it, " expired on ", date_for_messages(expiry_ms_of(culprit)));
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return cat(it, " is not yet valid: it starts on ", date_for_messages(start_ms_of(culprit)));
    case X509_V_ERR_INVALID_PURPOSE:
      return cat(it, " does not serve for both client and server: its key usage does not allow ",
                 demands.purpose == ChainDemands::Purpose::kServer ? "serverAuth" : "clientAuth");
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return cat("it does not list the host ", escaped(demands.host), " among its subject alternative names");
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
      return "it is self-signed, and does not chain to a trusted CA";
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
      return cat("it does not chain to a trusted CA, but to another CA, ", subject_of(culprit));
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
      return "it does not chain to a trusted CA: another CA issued it, or an intermediate is missing";
    default:
      return cat(it, " fails a check: ", X509_verify_cert_error_string(error));
  }
}

// Returns nullptr if no other certificate of the bundle has signed it. An equal name is not enough.
Certificate issuer_in_bundle(const Certificate& certificate, const Certificates& bundle) {
  const auto found = std::find_if(bundle.begin(), bundle.end(), [&certificate](const Certificate& other) {
    return X509_cmp(other.get(), certificate.get()) != 0 &&
           X509_check_issued(other.get(), certificate.get()) == X509_V_OK &&
           X509_verify(certificate.get(), X509_get0_pubkey(other.get())) == 1;
  });
  return found == bundle.end() ? nullptr : *found;
}

// CAs that have signed each other have no top, so a chain may end at each of them.
bool is_trust_anchor(const Certificate& certificate, const Certificates& bundle) {
  if (is_self_signed(certificate)) return true;
  Certificate above = issuer_in_bundle(certificate, bundle);
  if (above == nullptr) return true;
  for (int step = 0; step < kIntermediatesMax && above != nullptr && !is_self_signed(above); ++step) {
    above = issuer_in_bundle(above, bundle);
    if (above == certificate) return true;
  }
  return false;
}

// The hash of the root that the other end has sent, if the chain's signatures really lead to it.
std::vector<std::string> presented_root(const Certificates& chain) {
  Certificates roots;
  std::copy_if(chain.begin() + 1, chain.end(), std::back_inserter(roots), is_self_signed);
  if (roots.empty()) return {};
  const Result<Certificates> path = TrustedRoots(std::move(roots)).verify(chain, {});
  if (!path.ok() || path->size() < 2) return {};
  return {certificate_hash(path->back())};
}

}  // namespace

TrustedRoots::TrustedRoots(Certificates certificates) : certificates_(std::move(certificates)) {
  const OpenSslScope scope;
  store_.reset(X509_STORE_new());
  CHECK(store_ != nullptr);
  for (const Certificate& certificate : certificates_) {
    if (is_trust_anchor(certificate, certificates_)) {
      X509_STORE_add_cert(store_.get(), certificate.get());
    } else {
      intermediates_.push_back(certificate);
    }
    hashes_.push_back(certificate_hash(certificate));
  }
  // This lets a chain end at any certificate of the store, which therefore holds only the anchors.
  X509_STORE_set_flags(store_.get(), X509_V_FLAG_PARTIAL_CHAIN);
}

Result<Certificates> TrustedRoots::verify(const Certificates& chain, const ChainDemands& demands) const {
  if (chain.empty()) return forbidden("it is missing");
  const OpenSslScope scope;
  const OpenSslPtr<STACK_OF(X509), free_borrowed_stack> others(sk_X509_new_null());
  for (const Certificate& intermediate : intermediates_) sk_X509_push(others.get(), intermediate.get());
  for (size_t i = 1; i < chain.size(); ++i) sk_X509_push(others.get(), chain[i].get());
  const OpenSslPtr<X509_STORE_CTX, X509_STORE_CTX_free> check(X509_STORE_CTX_new());
  if (X509_STORE_CTX_init(check.get(), store_.get(), chain.front().get(), others.get()) != 1)
    return forbidden(cat("it can't be checked: ", take_openssl_error()));
  if (!set_demands(X509_STORE_CTX_get0_param(check.get()), demands))
    return forbidden(cat("it can't be checked against the host ", display_key(demands.host)));
  if (X509_verify_cert(check.get()) != 1) return forbidden(chain_fault(check.get(), chain.front(), demands));
  return share_certificates(X509_STORE_CTX_get0_chain(check.get()));
}

Result<Certificates> TrustedRoots::verify_member(const Certificates& chain, uint64_t now_ms) const {
  const Result<Certificates> path = verify(chain, {now_ms, ChainDemands::Purpose::kServer});
  return path.ok() ? verify(chain, {now_ms, ChainDemands::Purpose::kClient}) : path;
}

VerifiedIdentity identity_proved_by(const Certificates& chain, const TrustedRoots* operator_roots,
                                    uint64_t now_ms) {
  if (chain.empty()) return {.name = {}, .encrypted = true};
  VerifiedIdentity identity{.name = key_fingerprint(chain.front()), .encrypted = true};
  if (operator_roots != nullptr) {
    identity.starts_at_ms = start_ms_of(chain.front());
    const Status valid = operator_roots->verify_member(chain, now_ms).status();
    if (valid.ok()) identity.dns_names = dns_names_of(chain.front());
    identity.problem = valid.message();
    if (valid.ok() || operator_roots->verify(chain, {}).ok()) identity.roots = operator_roots->hashes();
  }
  if (identity.roots.empty()) identity.roots = presented_root(chain);
  return identity;
}

Result<VerifiedIdentity> with_expected_key(VerifiedIdentity proved, const VerifiedIdentity& expected) {
  if (expected.name.empty() || proved.name == expected.name) return proved;
  return forbidden(cat("the other end proved the key ", proved.name, ", not ", escaped(expected.name)));
}

}  // namespace ringkv
