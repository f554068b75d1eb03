// Decides how long a put waits for a far owner before a hint is kept for it. The usual delay is too short for
// such an owner, whose acknowledgements take a round trip and then queue behind the data on the link.
#pragma once

#include <algorithm>
#include <unordered_map>

#include "base/statistics/latency_estimate.h"
#include "replication/protocol/ring_view.h"

namespace ringkv {

class HintDelays {
 public:
  HintDelays(const RingView& view, Duration usual) : view_(view), usual_(usual) {}

  void on_acknowledged(NodeId owner, Duration took) {
    if (view_.is_far(owner)) acknowledgements_[owner].add(took);
  }
  // Forgets the owners that are near now, or have left the ring.
  void on_view() {
    std::erase_if(acknowledgements_, [this](const auto& entry) { return !view_.is_far(entry.first); });
  }

  // Adds twice the p95 of a far owner's acknowledgements to the usual delay. The sum is at most half of the
  // time that the put has left, so that a fallback node can still answer.
  Duration of(NodeId owner, Duration time_left) const {
    Duration takes = view_.round_trip(owner);
    if (const auto measured = acknowledgements_.find(owner); measured != acknowledgements_.end())
      takes = std::max(takes, measured->second.p95());
    return std::max(usual_, std::min(usual_ + 2 * takes, time_left / 2));
  }

 private:
  const RingView& view_;
  const Duration usual_;
  std::unordered_map<NodeId, LatencyEstimate> acknowledgements_;
};

}  // namespace ringkv
