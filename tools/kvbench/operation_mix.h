// What a workload's requests do, in per cent of them.
#pragma once

#include <cstdint>

#include "tools/kvbench/settings.h"

namespace ringkv::tools {

enum class OperationKind : uint8_t {
  kRead,
  kUpdate,           // a blind put of a key that is there
  kInsert,           // a put of a key that isn't
  kReadModifyWrite,  // a get, and a put that replaces just what it saw: one operation, timed as one
  kScan,             // the keys of a group from a chosen one on; their number is random
  kTail,             // the latest keys of a group, in reverse
  kConditionalPut,   // a put with the revision that the key had when we last wrote it
  kAtomic,           // an atomic write that puts two keys
  kSale,             // an atomic write that takes one from the stock and creates an order
};

struct OperationMix {
  uint32_t read_percent = 0;
  uint32_t update_percent = 0;
  uint32_t insert_percent = 0;
  uint32_t read_modify_write_percent = 0;
  uint32_t scan_percent = 0;
  uint32_t tail_percent = 0;
  uint32_t conditional_put_percent = 0;
  uint32_t atomic_percent = 0;
  uint32_t sale_percent = 0;

  // For a random number of any size.
  OperationKind kind_of(uint64_t roll) const;
};

OperationMix mix_of(Workload workload);

// Such a mix needs an ordered bucket.
inline bool reads_ranges(const OperationMix& mix) { return mix.scan_percent + mix.tail_percent > 0; }

inline bool needs_ordered_bucket(Workload workload) {
  return workload == Workload::kMirror || reads_ranges(mix_of(workload));
}

// Such a mix needs its keys to be stored first.
inline bool reads(const OperationMix& mix) {
  return mix.read_percent + mix.read_modify_write_percent + mix.conditional_put_percent + mix.sale_percent >
             0 ||
         reads_ranges(mix);
}

}  // namespace ringkv::tools
