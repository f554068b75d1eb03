// Tells the members when this node has started, when it stops, when its disk stalls and how far its
// compaction is behind. It also confirms the stops of other members (docs/internals/sick-nodes.md).
//
// All calls happen on the loop thread.
#pragma once

#include <vector>

#include "gossip/state_gossip.h"
#include "node/membership/cluster_greetings.h"
#include "node/membership/peer_traffic.h"

namespace ringkv {

class FitnessAnnouncer {
 public:
  FitnessAnnouncer(const DataPlane& data_plane, const ClusterGreetings& greetings, PeerTraffic& traffic,
                   Log& log)
      : data_plane_(data_plane), greetings_(greetings), traffic_(traffic), log_(log) {}

  void on_stopping() { is_stopping_ = true; }
  bool has_news(const PeerState& announced) const;
  // Brings this node's own state up to date. Returns whether the state has changed.
  bool announce(StateGossip& states, const std::vector<NodeId>& others, const ClusterView& view);

 private:
  Fitness present() const;
  void log_change(Fitness before, const PeerState& now);

  const DataPlane& data_plane_;
  const ClusterGreetings& greetings_;
  PeerTraffic& traffic_;
  Log& log_;
  bool is_stopping_ = false;
  bool is_only_busy_ = false;  // by the latest announcement
};

}  // namespace ringkv
