// The first step of a node's start. A node without a cluster founds or joins one, which completes its
// identity and its settings. Its store can then be opened.
//
// All calls happen on the loop thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/membership/founder.h"
#include "node/membership/joiner.h"
#include "node/node_settings.h"

namespace ringkv {

class ClusterEntry {
 public:
  ClusterEntry(Environment& environment, NodeSettings& settings, Identity& identity, PeerLinks& links,
               NodeSecurity& security)
      : environment_(environment),
        settings_(settings),
        identity_(identity),
        links_(links),
        security_(security) {}

  // Calls `done` once, perhaps from within this call, unless the entry is cancelled.
  void start(const PeerHello& self, std::function<void(Status)> done);
  void cancel();
  void on_tick(Time now);
  // Returns the answer to another node's greeting, if the entry has one.
  std::optional<Result<PeerWelcome>> on_hello(const PeerHello& hello);

  bool is_under_way() const { return founder_ || joiner_; }
  std::string why_waiting() const;
  bool has_joined() const { return joined_; }
  // Returns the other members' states, with their addresses, as sent by the member that admitted this node.
  const std::vector<PeerState>& joined_peers() const { return joined_peers_; }

 private:
  void on_founder_done(const Result<Address>& member);
  void join(const Address& first_seed = {});
  void on_joined(JoinAnswer answer);

  Environment& environment_;
  NodeSettings& settings_;
  Identity& identity_;
  PeerLinks& links_;
  NodeSecurity& security_;

  Boot boot_;
  std::function<void(Status)> done_;
  std::unique_ptr<Founder> founder_;  // set while the node looks for an existing cluster
  std::unique_ptr<Joiner> joiner_;    // kept until the tick after the node has joined
  bool joined_ = false;
  std::vector<PeerState> joined_peers_;
};

}  // namespace ringkv
