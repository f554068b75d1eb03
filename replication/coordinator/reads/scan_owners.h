// Chooses the owners that a scan reads for one partition. This function is pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "replication/protocol/request_scope.h"

namespace ringkv {

struct ScanOwners {
  std::vector<NodeId> chosen;  // all usable owners in scope, if there are fewer than `needed`
  uint32_t needed = 0;         // the read quorum
  // Says why the chosen owners may miss an acknowledged write. It is set only with `all_acknowledged`.
  std::string shortfall = {};

  bool suffice() const { return chosen.size() >= needed; }
};

struct ScanDemand {
  const BucketDescription* bucket = nullptr;  // null if the bucket is unknown, as after a forced ring
  RequestScope scope;
  bool all_acknowledged = false;  // as in ExportOptions
  bool needs_majority = false;
};

// `usable` are the partition's owners in all sites that can be asked, the best first.
ScanOwners scan_owners(const RingView& view, Partition partition, const ScanDemand& demand,
                       const std::vector<NodeId>& usable);

}  // namespace ringkv
