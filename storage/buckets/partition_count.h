// What one owner's bucket map says about the keys of one bucket in one partition.
#pragma once

#include <cstdint>

#include "base/ring/token.h"

namespace ringkv {

struct PartitionCount {
  Partition partition = 0;
  uint64_t hash = 0;  // the lower half of the hash of the partition's records, in all buckets
  uint64_t keys = 0;
  bool has_expiring_keys = false;  // Only within a node. `keys` may then include expired ones.
};

}  // namespace ringkv
