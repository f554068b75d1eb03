// The counts of those partitions in a window on which all owners that were asked agree. A count need not scan
// them (docs/internals/counts.md).
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "storage/buckets/partition_count.h"

namespace ringkv {

class AgreedCounts {
 public:
  AgreedCounts(Partition first, Partition end);

  // Takes one owner's answer. Both lists are in order, and `asked` lies within the window. The owners don't
  // agree on a partition that one of them was asked for and has not counted.
  void add(std::span<const Partition> asked, std::span<const PartitionCount> counts);

  Partition first() const { return first_; }
  Partition end() const { return first_ + static_cast<Partition>(entries_.size()); }
  bool has(Partition partition) const {
    return partition >= first_ && partition < end() && entries_[partition - first_].state == State::kAgreed;
  }
  // Returns the sum over the agreed partitions before this one.
  uint64_t keys_before(Partition partition) const;

 private:
  enum class State : uint8_t { kUnasked, kAgreed, kDisputed };
  struct Entry {
    State state = State::kUnasked;
    uint64_t hash = 0;
    uint64_t keys = 0;
  };

  Partition first_;
  std::vector<Entry> entries_;
};

}  // namespace ringkv
