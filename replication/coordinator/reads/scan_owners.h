// Chooses the owners that a scan reads for one partition. This is pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "replication/protocol/request_scope.h"

namespace ringkv {

struct ScanOwners {
  std::vector<NodeId> chosen;  // If they are fewer than `needed`, they are all the usable ones in scope.
  uint32_t needed = 0;         // r
  std::string shortfall =
      {};  // Says why the chosen owners may miss an acknowledged write, if that was asked.

  bool suffice() const { return chosen.size() >= needed; }
};

struct ScanDemand {
  const BucketDescription* bucket = nullptr;  // It may be unknown after a forced ring.
  RequestScope scope;
  bool all_acknowledged = false;  // as in ExportOptions
  bool needs_majority = false;
};

// `usable` are the partition's owners in all sites that can be asked, the best first.
ScanOwners scan_owners(const RingView& view, Partition partition, const ScanDemand& demand,
                       const std::vector<NodeId>& usable);

}  // namespace ringkv
