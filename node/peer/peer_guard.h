// Decides whether the other end of a connection is a peer. The peer port and the links ask this class before
// they trust anything that comes over a connection. While the ring's TLS mode is off, every connection is
// trusted.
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
    // Returns nullptr while the node has no ring. The node then stores nothing from a greeting.
    std::function<const RingDescription*()> ring = [] { return nullptr; };
    std::function<PeerHello()> self = {};
    Audit audit = {};
    // A node that joins with a join token sets these to the root that the token names and to its
    // --tls-domain.
    std::string join_root = {};
    std::string domain = {};
    bool has_key = false;
    const Keyring* secret = nullptr;  // the node's keyring, if it has a cluster secret
  };

  explicit PeerGuard(Settings settings) : settings_(std::move(settings)) {}
  // Returns the guard for a node that never uses TLS.
  static const PeerGuard& none();

  bool demands_proof() const { return secure_ring() != nullptr; }
  bool joins_by_tls() const { return !settings_.join_root.empty() || settings_.secret != nullptr; }

  // Returns whether this answer to a greeting shows that the cluster has enabled TLS, and the node can
  // follow.
  bool is_told_to_use_tls(const Status& answer) const;

  // The caller sends a returned error as the answer to the greeting. A member that gets FORBIDDEN or
  // NOT_FOUND stops permanently, so a refusal that a later ring or a new certificate may lift is UNAVAILABLE.
  Status check_greeting(const PeerHello& hello, const Remote& from) const;
  // Checks that an answer on a dialed connection comes from `node`. An error is UNAVAILABLE.
  Status check_answer(NodeId node, const VerifiedIdentity& proved) const;
  // Returns the member whose key was proved, or zero.
  NodeId proven_node(const VerifiedIdentity& proved) const;
  // Returns whether a connection that was accepted under an earlier ring still authenticates `node`.
  bool still_proves(NodeId node, const VerifiedIdentity& proved) const;
  // Checks that a joiner may send its secret to the seed. FORBIDDEN means that the seed belongs to another
  // cluster.
  Status check_seed(const VerifiedIdentity& proved) const;

  // ---- The cluster secret (base/security/secret_proof.h)

  // True if this node has the secret and no cluster. It then accepts only answers that prove the secret.
  bool asks_with_secret() const;
  SecretProof secret_proof(ProofRole own_role, const VerifiedIdentity& other) const;
  // Returns the CA whose key the asking node has proved to have, or an empty string. If this node is a
  // member, only the CA that issues the certificates counts.
  std::string authority_proved_by_asker(const VerifiedIdentity& asker, const SecretProof& proof) const;
  // An error is UNAVAILABLE, because the node at that address may yet be replaced by the right one.
  Status check_answer_proves_secret(const VerifiedIdentity& answerer, const SecretProof& proof) const;

 private:
  const RingDescription* secure_ring() const;
  Status refusal_of(const PeerHello& hello, const VerifiedIdentity& proved, const Status& why) const;

  const Settings settings_;
};

}  // namespace ringkv
