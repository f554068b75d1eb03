#include "replication/topology/ring_keys.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/plants.h"
#include "base/security/member_proof.h"
#include "base/security/secret_proof.h"
#include "base/text.h"

namespace ringkv {
namespace {

constexpr std::string_view kJoinTokenAdvice = "make one with `kvctl join-token create`";

Status check_join_token(const RingSecurity& security, const TokenSecret& shown, uint64_t now_ms) {
  if (planted(Plant::kJoinWithoutToken)) return {};
  const JoinToken* token = security.find_join_token(shown.id);
  if (token == nullptr) {
    return forbidden(cat("the join token ", hex(shown.id),
                         " was revoked, or has expired and been forgotten: ", kJoinTokenAdvice))
        .with_reason(StatusReason::kJoinToken);
  }
  if (!shown.matches(token->secret_hash))
    return forbidden(cat("the join token ", hex(shown.id), " has a wrong secret: copy it again"))
        .with_reason(StatusReason::kJoinToken);
  if (!token->has_expired(now_ms)) return {};
  return forbidden(cat("the join token ", hex(shown.id), " has expired: ", kJoinTokenAdvice))
      .with_reason(StatusReason::kJoinToken);
}

// The CA may have been rotated since the proof was checked.
Status check_secret_is_proved(const RingSecurity& security, const Applicant& applicant) {
  if (!security.authorities.empty() && applicant.proven_authority == security.authorities.front().certificate)
    return {};
  if (planted(Plant::kAdmitByOldCa) && !applicant.proven_authority.empty()) return {};
  return forbidden(cat(applicant.name, " has not proved this cluster's secret: ", kClusterSecretAdvice));
}

Status check_may_be_admitted(const RingDescription& ring, const Applicant& applicant, uint64_t now_ms) {
  return ring.has_cluster_secret() ? check_secret_is_proved(ring.security, applicant)
                                   : check_join_token(ring.security, applicant.token, now_ms);
}

// The earlier holder of a name must not be able to pass for the new one.
Status check_certificate_is_newer(const RingDescription& ring, const Applicant& applicant) {
  const RingSecurity& security = ring.security;
  const auto is_barred_by = [&](const std::string& name, uint64_t start_ms) {
    return applicant.proved.starts_at_ms <= start_ms && lower_case(name) == lower_case(applicant.name);
  };
  const bool is_barred =
      std::any_of(security.retired.begin(), security.retired.end(),
                  [&](const RetiredName& retired) { return is_barred_by(retired.name, retired.start_ms); }) ||
      std::any_of(security.keys.begin(), security.keys.end(), [&](const NodeKey& key) {
        return ring.find_member(key.name) != nullptr && is_barred_by(key.name, key.latest_start_ms);
      });
  if (planted(Plant::kReadmitOldCertificate)) return {};
  if (!is_barred) return {};
  return forbidden(
      cat("the name ", applicant.name,
          " has been used in this cluster, so it needs a certificate that starts later than the one "
          "that it had: issue a new one"));
}

Status check_key_is_unused(const RingSecurity& security, const Applicant& applicant) {
  for (const NodeKey& key : security.keys) {
    if (key.fingerprint != applicant.proved.name) continue;
    return forbidden(cat(applicant.name, " has the key of another data directory, that of ", key.name,
                         ": start it with an empty directory, without the folder tls/"));
  }
  return {};
}

const Member* holder_of(const std::vector<Member>& nodes, const NodeKey& key) {
  const auto found = std::find_if(nodes.begin(), nodes.end(), [&key](const Member& node) {
    return node.disk == key.disk && node.name == key.name && !node.lost;
  });
  return found == nodes.end() ? nullptr : &*found;
}

template <class Element>
void append_bounded(std::vector<Element>& list, Element element, size_t count_max) {
  if (list.size() >= count_max) list.erase(list.begin());
  list.push_back(std::move(element));
}

// Only a member that has handed over its data, and was heard when it was removed, erases its keys.
bool has_left_in_order(const RingDescription& before, const RingDescription& next, const Member& member) {
  return member.status == MemberStatus::kLeaving && !before.change && next.lineage == before.lineage &&
         next.auto_removed <= before.auto_removed && next.find_member(member.name) == nullptr;
}

void remember_departure(RingSecurity& security, const NodeKey& key, bool in_order) {
  if (!security.domain.empty()) {
    std::erase_if(security.retired, [&key](const RetiredName& retired) { return retired.name == key.name; });
    append_bounded(security.retired, {key.name, key.latest_start_ms}, kRetiredNamesMax);
  }
  if (in_order) return;
  for (Authority& authority : security.authorities) {
    std::erase(authority.former_holders, key.name);
    append_bounded(authority.former_holders, key.name, kFormerHoldersMax);
  }
}

}  // namespace

Status check_applicant(const RingDescription& ring, const Applicant& applicant, uint64_t now_ms) {
  const RingSecurity& security = ring.security;
  if (!security.is_on()) return {};
  if (ring.has_cluster_secret()) {
    if (Status status = check_secret_is_proved(security, applicant); !status.ok()) return status;
  } else if (applicant.proved.name.empty() || applicant.token.id == 0) {
    return forbidden(cat("this cluster uses TLS, so ", applicant.name,
                         " needs a join token: ", kJoinTokenAdvice, ", and give it with --join-token-file"))
        .with_reason(StatusReason::kJoinToken);
  }
  const NodeKey* known = security.find_key(applicant.disk);
  if (known != nullptr && known->name == applicant.name) {
    const Status proof =
        check_member_proof(ring, {.disk = known->disk, .name = known->name}, applicant.proved);
    return proof.ok()
               ? proof
               : forbidden(cat(applicant.name, " is not the node that asked before: ", proof.message()));
  }
  if (Status status = check_may_be_admitted(ring, applicant, now_ms); !status.ok()) return status;
  if (known != nullptr)
    return forbidden(
        cat(applicant.name, " has the data directory of ", known->name, ": start it with an empty one"));
  if (security.domain.empty()) return check_key_is_unused(security, applicant);
  if (Status named = check_certificate_name(security, applicant.name, applicant.proved); !named.ok()) {
    return forbidden(cat("this cluster uses your own PKI (--tls-cert, --tls-key, --tls-ca and --tls-domain ",
                         security.domain, "), and does not accept ", applicant.name, ": ", named.message()));
  }
  return check_certificate_is_newer(ring, applicant);
}

RingEdit with_key_of(Applicant applicant, uint64_t now_ms, RingEdit admit) {
  return [applicant = std::move(applicant), now_ms,
          admit = std::move(admit)](const RingDescription& ring) -> Result<RingDescription> {
    if (Status status = check_applicant(ring, applicant, now_ms); !status.ok()) return status;
    Result<RingDescription> next = admit(ring);
    if (!next.ok() || !ring.security.is_on()) return next;
    if (const NodeKey* known = ring.security.find_key(applicant.disk)) {
      // A recorded key lets a node go on waiting for a plan. To join without a plan, it needs a valid token.
      const bool joins =
          holder_of(ring.members, *known) == nullptr && holder_of(next->members, *known) != nullptr;
      if (!joins) return next;
      if (Status status = check_may_be_admitted(ring, applicant, now_ms); !status.ok()) return status;
      return next;
    }
    const uint64_t start_ms = applicant.proved.starts_at_ms;
    next->security.keys.push_back(
        {applicant.disk, applicant.name, applicant.proved.name, start_ms, start_ms});
    return next;
  };
}

RingDescription without_departed_keys(const RingDescription& before, RingDescription next) {
  for (NodeKey& key : std::exchange(next.security.keys, {})) {
    if (holder_of(next.members, key) != nullptr || holder_of(next.waiting, key) != nullptr) {
      next.security.keys.push_back(std::move(key));
    } else if (const Member* member = holder_of(before.members, key)) {
      // The members of a cluster with a secret have no key of a CA on their disks.
      remember_departure(next.security, key,
                         next.has_cluster_secret() || has_left_in_order(before, next, *member));
    }
  }
  return next;
}

RingEdit renewed_certificate(DiskId disk, uint64_t starts_at_ms) {
  return [disk, starts_at_ms](RingDescription ring) -> Result<RingDescription> {
    for (NodeKey& key : ring.security.keys) {
      if (key.disk == disk) key.latest_start_ms = std::max(key.latest_start_ms, starts_at_ms);
    }
    return ring;
  };
}

}  // namespace ringkv
