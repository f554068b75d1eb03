// The rules on who is a peer. The peer port and the links ask here before they believe anything that comes
// over a connection. While the ring's TLS mode is off, everything is believed.
//
// All calls happen on the loop thread.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "base/environment/transport.h"
#include "base/ring/ring_description.h"
#include "base/security/audit_event.h"
#include "gossip/greeting.h"
#include "ringkv/status.h"

namespace ringkv {

class PeerGuard {
 public:
  struct Settings {
    // Returns nullptr while the node has no ring. It then stores nothing that a greeting says.
    std::function<const RingDescription*()> ring = [] { return nullptr; };
    std::function<PeerHello()> self = {};
    Audit audit = {};
    // Of a node that joins with a join token: the root that the token names, and its --tls-domain.
    std::string join_root = {};
    std::string domain = {};
    bool has_key = false;
    const Keyring* secret = nullptr;  // the node's keyring, if it has a cluster secret
  };

  explicit PeerGuard(Settings settings) : settings_(std::move(settings)) {}
  // The guard of a node that never uses TLS.
  static const PeerGuard& none();

  bool demands_proof() const { return secure_ring() != nullptr; }
  bool joins_by_tls() const { return !settings_.join_root.empty() || settings_.secret != nullptr; }

  // Whether this answer to a greeting shows that the cluster has enabled TLS, and the node can follow.
  bool is_told_to_use_tls(const Status& answer) const;

  // An error is the answer to the greeting. A member that gets FORBIDDEN or NOT_FOUND stops for good, so a
  // refusal that a later ring or a new certificate may lift is UNAVAILABLE.
  Status check_greeting(const PeerHello& hello, const Remote& from) const;
  // Whether an answer on a dialed connection comes from that member. An error is UNAVAILABLE.
  Status check_answer(NodeId node, const VerifiedIdentity& proved) const;
  // The member whose key was proved, or zero.
  NodeId proven_node(const VerifiedIdentity& proved) const;
  // Whether a connection that was accepted under an earlier ring still proves that member.
  bool still_proves(NodeId node, const VerifiedIdentity& proved) const;
  // Whether a joiner may send its secret to that node. FORBIDDEN: the node belongs to another cluster.
  Status check_seed(const VerifiedIdentity& proved) const;

  // ---- The cluster secret (base/security/secret_proof.h)

  // True if this node has the secret and no cluster. It then heeds only answers that prove the secret.
  bool asks_with_secret() const;
  SecretProof secret_proof(ProofRole own_role, const VerifiedIdentity& other) const;
  // Returns the CA that an asker has proved, or an empty text. For a member, only the CA that issues the
  // certificates counts.
  std::string authority_proved_by_asker(const VerifiedIdentity& asker, const SecretProof& proof) const;
  // An error is UNAVAILABLE, because the node at that address may yet be replaced by the right one.
  Status check_answer_proves_secret(const VerifiedIdentity& answerer, const SecretProof& proof) const;

 private:
  const RingDescription* secure_ring() const;
  Status refusal_of(const PeerHello& hello, const VerifiedIdentity& proved, const Status& why) const;

  const Settings settings_;
};

}  // namespace ringkv
