#include "node/security/tls_requests.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "base/security/member_proof.h"
#include "base/text.h"
#include "node/security/date_warnings.h"
#include "replication/topology/ring_access.h"
#include "replication/topology/secret_rotation.h"

namespace ringkv {
namespace {

constexpr double kOpenUseBarsSeconds = 60;
constexpr Duration kTrialHandshakeWithin = std::chrono::seconds(1);

void add_reason(std::string& reasons, const std::string& reason) {
  reasons += (reasons.empty() ? "" : "; ") + reason;
}

void answer_once_keys_have_spread(const SecurityCall& call) {
  call.survey.run_until_keys_have_spread(
      call.deadline, [call](TlsStatus status) { call.answer(SecurityReport{.status = std::move(status)}); });
}

Status check_ready_for_tls(const TlsStatus& status) {
  std::string silent;
  std::string unfit;
  std::map<std::string, std::string> holders;
  const MemberTls* first = nullptr;
  for (const MemberTls& member : status.members) {
    if (!member.problem.empty()) {
      add_reason(silent, cat(member.name, ": ", member.problem));
    } else if (member.fingerprint.empty()) {
      add_reason(unfit, cat(member.name, " has no key (restart it with --tls)"));
    } else if (first != nullptr && member.domain != first->domain) {
      add_reason(unfit, cat(first->name, " and ", member.name, " differ in --tls-domain"));
    } else if (const auto [holder, is_new] = holders.emplace(member.fingerprint, member.name);
               !is_new && member.domain.empty()) {
      add_reason(unfit, cat(holder->second, " and ", member.name,
                            " have the same key (remove tls/ from one of them)"));
    } else if (first == nullptr) {
      first = &member;
    }
  }
  if (silent.empty() && unfit.empty()) return {};
  const StatusCode code = unfit.empty() ? StatusCode::kUnavailable : StatusCode::kForbidden;
  if (!silent.empty()) add_reason(unfit, silent);
  return {code, cat("TLS was not enabled, because every member must be up and have a key: ", unfit)};
}

void record_keys(const SecurityCall& call, RingSecurity security) {
  if (security.domain.empty()) {
    const Result<std::string> authority = call.keyring->make_authority(call.ring().cluster, call.now_ms());
    if (call.failed(authority.status())) return;
    security.authorities.push_back({*authority});
  }
  call.change_ring(enabled_tls(std::move(security)), answer_once_keys_have_spread);
}

// There is no way back, and a member whose certificate the others don't accept would be cut off. So this node
// first tries a handshake with each.
void try_certificates(const SecurityCall& call, const RingSecurity& security) {
  struct Trial {
    SecurityCall call;
    RingSecurity security;
    size_t awaited = 1;
    std::string reasons = {};

    void count_down() {
      if (--awaited > 0) return;
      reasons.empty() ? record_keys(call, security)
                      : call.answer(forbidden(cat("TLS was not enabled: ", reasons)));
    }
  };
  const auto trial = std::make_shared<Trial>(Trial{call, security});
  for (const Member& other : call.ring().members) {
    if (other.lost || other.node == call.member.self()) continue;
    ++trial->awaited;
    call.links.shake_hands(call.links.address_of(other.node), kTrialHandshakeWithin,
                           [trial, name = other.name](const Result<VerifiedIdentity>& proved) {
                             const Status status =
                                 proved.ok() ? check_certificate_name(trial->security, name, *proved)
                                             : proved.status();
                             if (!status.ok()) add_reason(trial->reasons, cat(name, ": ", status.message()));
                             trial->count_down();
                           });
  }
  trial->count_down();
}

Status check_clients_have_moved(const TlsStatus& status) {
  std::string reasons;
  for (const MemberTls& member : status.members) {
    const double ago = member.open_key_use_seconds.value_or(kOpenUseBarsSeconds);
    if (!member.problem.empty()) {
      add_reason(reasons, cat(member.name, " can't tell (", member.problem, ")"));
    } else if (ago < kOpenUseBarsSeconds) {
      add_reason(reasons, cat("one did so at ", member.name, " ", static_cast<int>(ago), " s ago"));
    }
  }
  if (reasons.empty()) return {};
  return forbidden(
      cat("TLS and tokens are not required yet, because no plain or tokenless client may have read or "
          "written a key in the last minute: ",
          reasons, ". Move those clients and wait, or use --force to lock them out"));
}

Status check_own_ca(const RingDescription& ring) {
  if (ring.security.domain.empty()) return check_tls_is_on(ring);
  return invalid_argument(
      "this cluster uses your own PKI: add the new root to each node's --tls-ca, then replace the "
      "certificates");
}

// The second CA is the newest one in this node's secret.
void rotate_to_secrets_ca(const SecurityCall& call) {
  const std::vector<Authority>& listed = call.ring().security.authorities;
  const std::string newest = call.keyring->secret_authorities().back();
  if (newest == listed.front().certificate) {
    return call.answer(
        invalid_argument("this node's cluster secret has no newer CA than the one in use: run `kvctl secret "
                         "create --append`, and "
                         "give the new cluster.secret to every node. They reread it within seconds"));
  }
  const auto start_of = [&call](const std::string& ca) { return call.keyring->validity_of(ca).starts_at_ms; };
  for (const Authority& authority : listed) {
    if (call.keyring->has_key_of(authority.certificate) || start_of(authority.certificate) < start_of(newest))
      continue;
    return call.answer(invalid_argument(
        "this node's cluster secret is older than a CA of the cluster: give it the present one"));
  }
  if (newest == listed.back().certificate) return show_tls_status(call);
  call.change_ring(second_authority_of_secret(newest, call.ring().security.authority_certificates()),
                   answer_once_keys_have_spread);
}

// No member can fetch the key from another, so one that lacks it could not renew its certificate.
Status check_all_have_secrets_ca(const TlsStatus& status) {
  std::string reasons;
  for (const MemberTls& member : status.members) {
    if (!member.problem.empty()) {
      add_reason(reasons, cat(member.name, ": ", member.problem));
    } else if (!member.has_ca_keys) {
      add_reason(reasons, cat("the cluster.secret of ", member.name, " lacks the new CA"));
    }
  }
  if (reasons.empty()) return {};
  return unavailable(
      cat("the rotation was not finished, because every member must have the new cluster secret: ", reasons));
}

}  // namespace

std::string ca_bundle_of(const SecurityCall& call) {
  if (!call.ring().security.domain.empty()) return call.keyring->ca_bundle();
  std::string bundle;
  for (const Authority& authority : call.ring().security.authorities) bundle += authority.certificate;
  return bundle;
}

void show_tls_status(const SecurityCall& call) {
  call.survey.run(call.deadline,
                  [call](TlsStatus status) { call.answer(SecurityReport{.status = std::move(status)}); });
}

void show_ca(const SecurityCall& call) {
  if (!call.failed(check_tls_is_on(call.ring()))) call.answer(SecurityReport{.pem = ca_bundle_of(call)});
}

void enable_tls(const SecurityCall& call) {
  if (call.ring().security.is_on()) return show_tls_status(call);
  call.survey.run(call.deadline, [call, surveyed = call.ring()](const TlsStatus& status) {
    if (call.failed(check_ready_for_tls(status))) return;
    RingSecurity security{.mode = TlsMode::kOptional, .domain = status.members.front().domain};
    for (const MemberTls& member : status.members) {
      const uint64_t start_ms = security.domain.empty() ? 0 : member.starts_at_ms.value_or(0);
      security.keys.push_back(
          {surveyed.find_member(member.name)->disk, member.name, member.fingerprint, start_ms, start_ms});
    }
    security.domain.empty() ? record_keys(call, security) : try_certificates(call, security);
  });
}

void require_tls(const SecurityCall& call) {
  if (call.failed(check_tls_is_on(call.ring()))) return;
  if (call.ring().security.mode == TlsMode::kRequired) return show_tls_status(call);
  if (call.request.force) return call.change_ring(required_tls(), show_tls_status);
  call.survey.run(call.deadline, [call](const TlsStatus& status) {
    if (!call.failed(check_clients_have_moved(status))) call.change_ring(required_tls(), show_tls_status);
  });
}

// A repetition keeps the second CA, since clients may have it already. It is replaced only if a former member
// has its key, if this node has not got it, or if its dates are wrong.
void rotate_ca(const SecurityCall& call) {
  if (call.failed(check_own_ca(call.ring())) || call.failed(call.member.check_voters_reachable())) return;
  if (call.ring().has_cluster_secret()) return rotate_to_secrets_ca(call);
  const std::vector<Authority>& authorities = call.ring().security.authorities;
  if (authorities.size() > 1 && authorities.back().former_holders.empty() &&
      call.keyring->has_key_of(authorities.back().certificate) &&
      call.keyring->validity_of(authorities.back().certificate).includes(call.now_ms()))
    return show_tls_status(call);
  const Result<std::string> authority = call.keyring->make_authority(call.ring().cluster, call.now_ms());
  if (!call.failed(authority.status()))
    call.change_ring(second_authority(*authority), answer_once_keys_have_spread);
}

void finish_rotation(const SecurityCall& call) {
  if (call.failed(check_own_ca(call.ring()))) return;
  const std::vector<Authority>& authorities = call.ring().security.authorities;
  if (authorities.size() == 1)
    return call.answer(invalid_argument("no rotation is under way: run `kvctl tls rotate-ca` first"));
  if (!call.ring().has_cluster_secret() && !call.keyring->has_key_of(authorities.back().certificate)) {
    return call.answer(
        unavailable("this node does not have the key of the second CA yet: ask another, or run `kvctl tls "
                    "rotate-ca` again to replace that CA"));
  }
  if (const std::optional<std::string> fault =
          second_ca_fault(call.ring().security, *call.keyring, call.now_ms()))
    return call.answer(invalid_argument(cat("the rotation was not finished, because ", *fault)));
  const std::string& second = authorities.back().certificate;
  if (!call.ring().has_cluster_secret())
    return call.change_ring(finished_rotation(second), answer_once_keys_have_spread);
  RingEdit finish = finished_rotation_of_secret(second, call.ring().members);
  call.survey.run(call.deadline, [call, finish = std::move(finish)](const TlsStatus& status) {
    if (!call.failed(check_all_have_secrets_ca(status)))
      call.change_ring(finish, answer_once_keys_have_spread);
  });
}

}  // namespace ringkv
