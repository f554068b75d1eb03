#include "node/peer/peer_guard.h"

#include <algorithm>
#include <string_view>
#include <tuple>

#include "base/plants.h"
#include "base/security/member_proof.h"
#include "base/text.h"
#include "gossip/peer_book.h"

namespace ringkv {
namespace {

Status check_proof_of_node(const RingDescription& ring, NodeId node, const VerifiedIdentity& proved) {
  const Member* member = ring.find_member(node);
  if (member == nullptr) return forbidden("the ring does not list it");
  return check_member_proof(ring, *member, proved);
}

}  // namespace

const PeerGuard& PeerGuard::none() {
  static const auto* const guard = new PeerGuard(Settings());  // never destroyed: loops may run during exit()
  return *guard;
}

const RingDescription* PeerGuard::secure_ring() const {
  const RingDescription* ring = settings_.ring();
  return ring != nullptr && ring->security.is_on() ? ring : nullptr;
}

bool PeerGuard::is_told_to_use_tls(const Status& answer) const {
  return settings_.has_key && answer.reason() == StatusReason::kMemberNotProved;
}

Status PeerGuard::check_greeting(const PeerHello& hello, const Remote& from) const {
  if (planted(Plant::kTrustUnprovenGreeting)) return {};
  const RingDescription* ring = secure_ring();
  if (ring == nullptr) return {};
  // Such a greeting only asks who is there. Its connection ends with the answer.
  if (!hello.cluster && hello.channel == PeerChannel::kIdentify &&
      !authority_proved_by_asker(from.identity, hello.secret_proof).empty())
    return {};
  const Status proof = check_proof_of_node(*ring, hello.node, from.identity);
  if (proof.ok()) return {};
  Status refusal = refusal_of(hello, from.identity, proof);
  settings_.audit({.who = hello.name,
                   .from = from.address,
                   .door = "peer",
                   .action = "login",
                   .outcome = refusal.to_string(),
                   .is_refusal = true});
  return refusal;
}

Status PeerGuard::refusal_of(const PeerHello& hello, const VerifiedIdentity& proved,
                             const Status& why) const {
  if (!hello.cluster && secure_ring()->has_cluster_secret())
    return forbidden(cat("a new node must prove this cluster's secret: ", kClusterSecretAdvice));
  if (!hello.cluster)
    return forbidden("this cluster uses TLS, so a new node needs a join token: see `kvctl join-token create`")
        .with_reason(StatusReason::kJoinToken);
  const RingDescription& ring = *secure_ring();
  // An empty book gives the reasons that follow from the ring alone: removed, replaced, lost, or too old.
  const PeerHello self = settings_.self();
  PeerHello greeting = hello;
  greeting.channel = PeerChannel::kRequests;
  const PeerBook::Verdict verdict =
      PeerBook(identity_of(self), {self.protocol, self.format}).judge(greeting, ring);
  if (verdict.kind == PeerBook::Verdict::Kind::kRefuse) return verdict.status;
  const bool has_later_ring = std::tie(hello.lineage, hello.epoch) > std::tie(ring.lineage, ring.epoch);
  const bool may_pass = has_later_ring || !proved.encrypted || !ring.security.domain.empty();
  return Status(may_pass ? StatusCode::kUnavailable : StatusCode::kForbidden,
                cat("the cluster uses TLS, and the node that greets as ", escaped(hello.name),
                    " has not proved that it is that member: ", why.message()))
      .with_reason(StatusReason::kMemberNotProved);
}

Status PeerGuard::check_answer(NodeId node, const VerifiedIdentity& proved) const {
  if (planted(Plant::kBelieveUnprovenAnswer)) return {};
  const RingDescription* ring = secure_ring();
  if (ring == nullptr) return {};
  const Status proof = check_proof_of_node(*ring, node, proved);
  if (proof.ok()) return {};
  return unavailable(cat("the node that answers has not proved that it is that member: ", proof.message()));
}

NodeId PeerGuard::proven_node(const VerifiedIdentity& proved) const {
  const RingDescription* ring = secure_ring();
  const Member* member = ring == nullptr ? nullptr : proven_member(*ring, proved);
  return member == nullptr ? NodeId() : member->node;
}

bool PeerGuard::still_proves(NodeId node, const VerifiedIdentity& proved) const {
  if (planted(Plant::kKeepUnprovenConnection)) return true;
  const RingDescription* ring = secure_ring();
  return ring == nullptr || check_proof_of_node(*ring, node, proved).ok();
}

Status PeerGuard::check_seed(const VerifiedIdentity& proved) const {
  if (planted(Plant::kSendJoinSecretUnchecked)) return {};
  if (settings_.join_root.empty()) return {};
  // Another joiner may be among the seeds, so this is no reason to give up.
  if (proved.roots.empty() && settings_.domain.empty())
    return unavailable(
        "it has no certificate of a cluster: it is not a member yet, or its cluster's TLS mode is off");
  if (!std::ranges::contains(proved.roots, settings_.join_root)) {
    return forbidden(
               "the join token belongs to another cluster, or was made before the CA was rotated. "
               "That node's certificate does not lead to the CA that the token names, "
               "so the secret was not sent")
        .with_reason(StatusReason::kJoinToken);
  }
  if (settings_.domain.empty()) return {};
  if (!proved.problem.empty())
    return forbidden(cat("that node's certificate is not valid: ", proved.problem));
  const std::string suffix = "." + settings_.domain;
  const auto is_in_domain = [&suffix](const std::string& name) { return name.ends_with(suffix); };
  if (std::any_of(proved.dns_names.begin(), proved.dns_names.end(), is_in_domain)) return {};
  return forbidden(cat("that node's certificate has no DNS name in --tls-domain ", settings_.domain,
                       ", so the join token was not sent"))
      .with_reason(StatusReason::kJoinToken);
}

bool PeerGuard::asks_with_secret() const { return settings_.secret != nullptr && !settings_.self().cluster; }

SecretProof PeerGuard::secret_proof(ProofRole own_role, const VerifiedIdentity& other) const {
  return settings_.secret == nullptr ? SecretProof() : make_secret_proof(*settings_.secret, own_role, other);
}

std::string PeerGuard::authority_proved_by_asker(const VerifiedIdentity& asker,
                                                 const SecretProof& proof) const {
  if (settings_.secret == nullptr || proof.empty()) return {};
  std::vector<std::string> authorities = settings_.secret->secret_authorities();
  const RingDescription* ring = settings_.ring();
  if (planted(Plant::kAdmitByOldCa)) ring = nullptr;
  if (ring != nullptr) {
    if (!ring->has_cluster_secret() || ring->security.authorities.empty()) return {};
    // Without that CA's key, this node would admit a joiner that then ignores its answer.
    const std::string& issuing = ring->security.authorities.front().certificate;
    std::erase_if(authorities, [&issuing](const std::string& authority) { return authority != issuing; });
  }
  return proven_authority(*settings_.secret, authorities, ProofRole::kAsker, asker, proof);
}

Status PeerGuard::check_answer_proves_secret(const VerifiedIdentity& answerer,
                                             const SecretProof& proof) const {
  if (planted(Plant::kTrustUnprovenSeed)) return {};
  if (!asks_with_secret()) return {};
  const Keyring& keyring = *settings_.secret;
  if (!proven_authority(keyring, keyring.secret_authorities(), ProofRole::kAnswerer, answerer, proof).empty())
    return {};
  return unavailable("it has not proved that it has the same cluster secret");
}

}  // namespace ringkv
