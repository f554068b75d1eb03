#include "node/security/date_warnings.h"

#include <utility>

#include "base/text.h"
#include "ringkv/json.h"

namespace ringkv {
namespace {

constexpr uint64_t kCaExpiryNoticeMs = uint64_t{30} * 24 * 3600 * 1000;

// The predicate of a sentence about a certificate that is not valid now.
std::string date_fault(const Validity& validity, uint64_t now_ms) {
  if (now_ms < validity.starts_at_ms)
    return cat("is not yet valid (it starts at ", utc_text(validity.starts_at_ms), ")");
  return cat("expired at ", utc_text(validity.expires_at_ms));
}

// The certificate may be right, and the clocks wrong.
std::string unless_clocks_are_wrong(uint64_t now_ms) {
  return cat("if the cluster's time (", utc_text(now_ms), ") is right, ");
}

}  // namespace

std::vector<std::string> ca_date_warnings(const RingSecurity& security, const Keyring& keyring,
                                          uint64_t now_ms) {
  if (security.authorities.empty()) return {};
  std::vector<std::string> warnings;
  const Validity issuing = keyring.validity_of(security.authorities.front().certificate);
  if (!issuing.includes(now_ms)) {
    warnings.push_back(cat("the cluster's CA ", date_fault(issuing, now_ms),
                           ", so TLS clients refuse every node: ", unless_clocks_are_wrong(now_ms),
                           "run `kvctl --data DIR tls rotate-ca` on a member's machine, run it again with "
                           "`--finish`, and give all clients the output of `kvctl --data DIR tls ca`"));
  } else if (!issuing.includes(now_ms + kCaExpiryNoticeMs)) {
    warnings.push_back(cat("the cluster's CA expires at ", utc_text(issuing.expires_at_ms),
                           ": replace it before then with `kvctl tls rotate-ca`"));
  }
  if (std::optional<std::string> fault = second_ca_fault(security, keyring, now_ms))
    warnings.push_back(*std::move(fault));
  return warnings;
}

std::optional<std::string> second_ca_fault(const RingSecurity& security, const Keyring& keyring,
                                           uint64_t now_ms) {
  if (security.authorities.size() < 2) return std::nullopt;
  const Validity second = keyring.validity_of(security.authorities.back().certificate);
  if (second.includes(now_ms)) return std::nullopt;
  return cat("the second CA ", date_fault(second, now_ms), ": ", unless_clocks_are_wrong(now_ms),
             "run `kvctl tls rotate-ca` again to replace it");
}

std::vector<std::string> certificate_date_warnings(const std::string& name, const OwnCertificate& certificate,
                                                   uint64_t now_ms) {
  std::vector<std::string> warnings;
  const bool uses_pki = !certificate.domain.empty();
  const auto pki_advice = [now_ms](const char* files) {
    return cat(", so clients and members refuse new connections to that node: ",
               unless_clocks_are_wrong(now_ms), "replace its ", files);
  };
  if (uses_pki && !certificate.issuers.includes(now_ms)) {
    warnings.push_back(cat("a CA above the certificate of ", name, " ",
                           date_fault(certificate.issuers, now_ms), pki_advice("--tls-ca and --tls-cert")));
  }
  if (const Validity own{certificate.starts_at_ms, certificate.expires_at_ms}; !own.includes(now_ms)) {
    warnings.push_back(cat("the certificate of ", name, " ", date_fault(own, now_ms),
                           uses_pki ? pki_advice("--tls-cert")
                                    : ", so TLS clients refuse that node: correct its clock, and it issues a "
                                      "new certificate"));
  }
  return warnings;
}

}  // namespace ringkv
