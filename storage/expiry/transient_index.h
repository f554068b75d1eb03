// The index of the transient records. These may go some day, because they have only tombstones, values that
// expire, intents or a context. The index may name other keys too. In Family::kDigests:
//
//   key   't' | the storage key
//   value varint RecordHead::due_ms, or nothing if that is 0
//
// Releases before 0.6.0 write only empty values, and ignore the others.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"
#include "storage/buckets/token_ranges.h"
#include "storage/engine/engine.h"
#include "storage/expiry/due_times.h"
#include "storage/record/record_codec.h"

namespace ringkv {

std::string transient_key(std::string_view storage_key);
std::string transient_value(uint64_t due_ms);

struct TransientStep {
  std::string after;  // storage key
  size_t records_max = 1'000;
  TokenRanges ranges = {kAllTokens};
  uint32_t ring_partitions = 1;
  uint64_t expired_until_ms = kNeverExpires;  // Records that are due later are not read.
};

struct TransientSlice {
  struct Entry {
    std::string storage_key;
    RecordOutline outline;  // as stored; empty: the key is absent
    uint64_t due_ms = 0;    // as the index has it
  };

  std::vector<Entry> entries;
  std::vector<DueRecord> first_not_due;  // It has one for each partition with entries that were passed over.
  uint64_t not_due = 0;                  // the number of those entries
  uint64_t record_bytes = 0;             // that were read
  std::string last;
  bool at_end = false;
};

// One bounded step of a walk over the index. It blocks on the disk. A damaged record is left out, because
// the scrubber reports it.
Result<TransientSlice> transient_slice(Engine& engine, const TransientStep& step);

}  // namespace ringkv
