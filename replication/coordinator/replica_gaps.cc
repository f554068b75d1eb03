#include "replication/coordinator/replica_gaps.h"

#include <algorithm>
#include <iterator>
#include <vector>

#include "base/check.h"

namespace ringkv {

void ReplicaGaps::on_tick(Time now) {
  if (has_stalled(now)) note_gap(view_.self(), now);
  ticked_at_ = now;
}

void ReplicaGaps::on_view(const ClusterView& next, Time now) {
  const ClusterView& present = view_.cluster_view();
  std::vector<NodeId> changed;
  std::set_symmetric_difference(present.unreachable.begin(), present.unreachable.end(),
                                next.unreachable.begin(), next.unreachable.end(),
                                std::back_inserter(changed));
  for (const NodeId node : changed) note_gap(node, now);
  for (const NodeId node : present.indirect) note_gap(node, now);
  // A full or stalled disk refuses copies.
  if (!present.is_fit(view_.self())) note_gap(view_.self(), now);
}

void ReplicaGaps::on_ring() {
  const RingDescription& ring = view_.ring().description();
  std::erase_if(nodes_, [&ring](const auto& entry) { return ring.find_member(entry.first) == nullptr; });
}

ReplicaGaps::Times ReplicaGaps::times_of(NodeId node) const {
  const auto found = nodes_.find(node);
  return found == nodes_.end() ? Times() : found->second;
}

bool ReplicaGaps::may_lack_writes(std::span<const NodeId> owners, uint32_t w, Time now) const {
  CHECK(w > 0 && w <= owners.size());
  if (has_stalled(now)) return true;
  std::optional<Time> last_gap = times_of(view_.self()).gap_at;
  for (const NodeId owner : owners) {
    // That owner is running, and none of its copies arrive.
    if (view_.cluster_view().is_indirect(owner)) return true;
    last_gap = std::max(last_gap, times_of(owner).gap_at);
  }
  if (!last_gap) return false;
  size_t pulled = 0;
  size_t unpulled = 0;
  for (const NodeId owner : owners) {
    if (owner == view_.self()) continue;
    if (times_of(owner).pulled_at >= last_gap) {
      ++pulled;
    } else if (view_.is_reachable(owner)) {
      ++unpulled;
    }
  }
  return pulled < owners.size() - w && unpulled > 0;
}

}  // namespace ringkv
