// Counts the partitions that lack copies, from what this node knows without asking other nodes. It knows
// which of its own partitions are still being refilled. It assumes that the copies on reachable members are
// complete.
// node/cluster_health.h makes the exact judgement, for which it asks all members.
#pragma once

#include <cstdint>
#include <string>

#include "base/ids.h"
#include "base/ring/cluster_view.h"
#include "replication/replica/wholeness.h"
#include "replication/ring/ring.h"

namespace ringkv {

class PartitionCensus {
 public:
  struct Counts {
    uint32_t unavailable = 0;       // some bucket can't be read or written there in its scope
    uint32_t under_replicated = 0;  // fewer than N complete owners are reachable
  };

  struct Sight {
    const Ring& ring;
    const ClusterView& view;
    NodeId self;
    const Wholeness& wholeness;
    bool keeps_hints = true;  // a write may count fallback nodes
  };

  // Returns the last result if the ring and the view are the same, and nothing is being refilled.
  Counts count(const Sight& sight);

 private:
  std::string ring_digest_;  // empty: there is no cached result
  ClusterView view_;
  Counts counts_;
};

}  // namespace ringkv
