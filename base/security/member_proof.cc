#include "base/security/member_proof.h"

#include <algorithm>

#include "base/text.h"

namespace ringkv {

std::string member_dns_name(std::string_view name, std::string_view domain) {
  return lower_case(cat(name, ".", domain));
}

Status check_certificate_name(const RingSecurity& security, std::string_view name,
                              const VerifiedIdentity& proved) {
  if (!proved.problem.empty()) return forbidden(cat("its certificate is not valid: ", proved.problem));
  const std::string wanted = member_dns_name(name, security.domain);
  if (std::ranges::contains(proved.dns_names, wanted)) return {};
  return forbidden(cat("its certificate does not have the DNS name ", wanted));
}

Status check_member_proof(const RingDescription& ring, const Member& member, const VerifiedIdentity& proved) {
  if (!proved.encrypted) return forbidden("it does not use TLS");
  if (proved.name.empty()) return forbidden("it presented no certificate");
  const RingSecurity& security = ring.security;
  const NodeKey* key = security.find_key(member.disk);
  if (key == nullptr || member.lost) return forbidden(cat("the ring lists no key for ", member.name));
  if (!security.domain.empty()) {
    if (Status named = check_certificate_name(security, member.name, proved); !named.ok()) return named;
    if (proved.starts_at_ms >= key->admitted_start_ms) return {};
    return forbidden(cat("its certificate is older than the one that ", member.name, " was admitted with"));
  }
  if (key->fingerprint == proved.name) return {};
  for (const NodeKey& other : security.keys) {
    if (other.fingerprint == proved.name)
      return forbidden(cat("it proved the key of ", other.name, ", not the key of ", member.name));
  }
  return forbidden(cat("its key ", proved.name, " is not the key of ", member.name));
}

const Member* proven_member(const RingDescription& ring, const VerifiedIdentity& proved) {
  if (proved.name.empty()) return nullptr;
  for (const NodeKey& key : ring.security.keys) {
    if (ring.security.domain.empty() && key.fingerprint != proved.name) continue;
    const Member* member = ring.find_member(key.name);
    if (member != nullptr && check_member_proof(ring, *member, proved).ok()) return member;
  }
  return nullptr;
}

}  // namespace ringkv
