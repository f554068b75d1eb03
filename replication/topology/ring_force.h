// A ring that goes on without members that are gone for good, when no majority of the voters, or too few of
// some keys' owners, will ever answer again: who decides changes, and nothing else. It may be without
// agreement, which is why it starts a lineage of its own, above every older one; whoever it declares lost is
// refused until it comes back empty. Pure.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/ring/cluster_view.h"
#include "base/ring/ring_description.h"
#include "base/time.h"
#include "replication/topology/ring_edits.h"
#include "ringkv/admin_reports.h"

namespace ringkv {

// The other members in the eyes of the node asked.
struct ForceSight {
  NodeId self;
  std::function<bool(NodeId)> is_reachable;
  std::function<Health(NodeId)> health;
  std::function<uint64_t(NodeId)> epoch;     // of the ring that it holds; 0: not known
  std::function<bool(NodeId)> is_forgetful;  // as a voter
};

// FORBIDDEN, by name: a member is to be lost that is up; a majority can decide, and move all copies; somebody
// else can't be reached either. UNAVAILABLE: too early to say so.
Status check_force(const RingDescription& ring, const std::vector<std::string>& lost,
                   const ForceSight& sight);

// Reports the effect of forcing. All of `lost` are members. `down_for` says how long a member has been
// unreachable.
using DownFor = std::function<std::optional<Duration>(NodeId)>;
ForceReport force_report(const RingDescription& ring, const std::vector<std::string>& lost,
                         const DownFor& down_for = {});

// The next ring. Of two that are forced on two sides of a split the later one has the higher lineage;
// `random` tells them apart within a second. A change that isn't switched yet is taken back, a draft dropped.
// Who was leaving is to stay, until it is told again: whom it waits for may be lost, and what it has may be
// the last copy.
RingDescription forced_ring(RingDescription ring, const std::vector<std::string>& lost, WallMicros now,
                            uint16_t random);

// Where enough voters answer, the forced ring is proposed like any other: adopted alone, it could take back a
// switch that the majority has just chosen. The edit is UNAVAILABLE on any ring but the one it was made from.
bool can_decide(const RingDescription& ring, const ForceSight& sight);
RingEdit agreed_force(RingDescription before, RingDescription forced);

}  // namespace ringkv
