// Holds one node's access control, peer authentication, keys and audit log. It outlives the node's boots.
//
// All calls happen on the loop thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/security/keyring.h"
#include "base/security/secret_tokens.h"
#include "node/data_plane/environment.h"
#include "node/data_plane/store_opener.h"
#include "node/peer/peer_guard.h"
#include "node/security/key_keeper.h"
#include "ports/access_control.h"
#include "ports/doors.h"
#include "storage/engine/data_directory.h"

namespace ringkv {

class NodeSecurity {
 public:
  struct Settings {
    Keyring* keyring = nullptr;                             // outlives the node; nullptr: it has no key
    std::optional<JoinSecret> join_secret = {};             // needs a keyring
    bool require_tls = false;                               // as in Options
    std::function<void(std::string json_line)> audit = {};  // called on the loop; it must not block
    bool audit_data = false;
    bool audit_without_tls = false;  // as in AccessControl
  };
  struct Sources {
    const Identity& identity;                      // changes when the node joins
    std::function<const RingDescription*()> ring;  // returns nullptr while the store is closed
    std::function<PeerHello()> hello;
    std::function<bool()> is_serving;
    std::function<WallMicros()> cluster_time;
  };

  NodeSecurity(Environment& environment, Settings settings, Sources sources);

  AccessControl& access() { return access_; }
  const PeerGuard& guard() const { return guard_; }

  // ---- Founding and joining
  // Gives a new cluster its CA and its first join token, if this node has a key.
  Status found(Founding& founding);
  JoinSecret join_secret() const { return settings_.join_secret.value_or(JoinSecret()); }
  // Keeps the keys that came with the answer to this node's join, until the keyring takes them.
  void on_joined(std::string ca_keys) { joined_ca_keys_ = std::move(ca_keys); }
  // Audits the answer to another node's join, and adds the keys of the CAs if that node is admitted.
  void on_join_answered(const JoinRequest& request, JoinAnswer& answer);
  void on_left();

  // ---- One boot
  // Takes the ring of a store that was just opened. An error means that this node must not serve it.
  Status on_opened(const RingDescription& ring);
  // Takes a later ring. An error means the same as for on_opened().
  Status on_ring(const RingDescription& ring);
  // The arguments are used until stop_keeping_keys().
  Status start_keeping_keys(Doors& doors, Life& life, ClusterMember& member);
  void stop_keeping_keys() { key_keeper_.reset(); }
  // Brings the keyring in step with the latest ring.
  void update_keys();
  void on_tick(Time now, bool takes_requests);

  // Returns the Requester to which the reply to an admitted request must go. If the request is audited, that
  // Requester writes the audit entry and passes the reply on.
  Requester audited(Doors& doors, Boot boot, const Caller& caller, const ClientRequest& request,
                    const Requester& requester);

 private:
  Audit audit_function();

  Environment& environment_;
  const Settings settings_;
  const Sources sources_;
  AccessControl access_;
  PeerGuard guard_;
  std::unique_ptr<KeyKeeper> key_keeper_;
  std::string joined_ca_keys_;  // until the keyring has them
  TokenSecret founders_token_;  // until the keyring has it
};

}  // namespace ringkv
