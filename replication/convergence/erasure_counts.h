// Counts the records that were erased in each Merkle leaf, to find the leaves that are worth a compaction.
//
// The engine keeps a deletion mark for each erased record until it compacts that range. A group that is used
// as a queue gathers many, and every scan from its start steps over all of them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>

#include "storage/merkle/leaf_table.h"

namespace ringkv {

class ErasureCounts {
 public:
  static constexpr uint64_t kWorthCompaction = 20'000;
  // A compaction may come in the middle of a mass deletion. The rest is worth another one when it has ended.
  static constexpr uint64_t kRestWorthCompaction = 1'000;
  // Beyond this many leaves, at least half are forgotten, starting with the lowest counts.
  static constexpr size_t kLeavesMax = 4'096;

  void on_erased(LeafId leaf);
  // Returns the leaf with the most erasures among those that have enough, and starts its count anew. A
  // deletion has ended if the leaf has had no erasure since the last call.
  std::optional<LeafId> take_due();

  size_t leaves() const { return counts_.size(); }

 private:
  struct Count {
    uint64_t erasures = 0;
    bool has_grown = false;  // since the last take_due()
    bool is_rest = false;    // It began at a compaction for kWorthCompaction erasures.
  };

  std::map<LeafId, Count> counts_;
};

}  // namespace ringkv
