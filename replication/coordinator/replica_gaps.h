// Tells whether this node's replica may lack acknowledged writes. A blind put replaces only what the replica
// holds, so it reads first while that is so.
//
// A *gap* is a time at which copies may have got lost on their way here. It is closed by rounds of
// anti-entropy that began after it, with so many owners that one of them has each acknowledged write.
//
// This class does no I/O. All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <span>

#include "replication/protocol/ring_view.h"

namespace ringkv {

class ReplicaGaps {
 public:
  // After so long without a tick, copies may wait in the sockets behind the requests of clients.
  static constexpr Duration kStall = std::chrono::seconds(1);

  // The view outlives this object.
  explicit ReplicaGaps(const RingView& view) : view_(view) {}

  // Copies from that node may have been lost. For this node itself, that goes for the copies from all nodes.
  void note_gap(NodeId node, Time now) { nodes_[node].gap_at = now; }
  void on_round_completed(NodeId source, Time began) { nodes_[source].pulled_at = began; }
  void on_tick(Time now);
  // Call this before the view is replaced.
  void on_view(const ClusterView& next, Time now);
  void on_ring();

  // `owners` are those of the key in the put's scope, and `w` of them hold each acknowledged write.
  bool may_lack_writes(std::span<const NodeId> owners, uint32_t w, Time now) const;

 private:
  struct Times {
    std::optional<Time> gap_at;
    std::optional<Time> pulled_at;
  };

  Times times_of(NodeId node) const;
  bool has_stalled(Time now) const { return ticked_at_ && now > *ticked_at_ + kStall; }

  const RingView& view_;
  std::map<NodeId, Times> nodes_;
  std::optional<Time> ticked_at_;
};

}  // namespace ringkv
