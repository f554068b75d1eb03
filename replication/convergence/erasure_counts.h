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
  // Beyond this many leaves, at least half are forgotten, starting with the lowest counts.
  static constexpr size_t kLeavesMax = 4'096;

  void on_erased(LeafId leaf);
  // Returns the leaf with the most erasures if it has enough, and starts its count anew.
  std::optional<LeafId> take_due();

  size_t leaves() const { return counts_.size(); }

 private:
  std::map<LeafId, uint64_t> counts_;
};

}  // namespace ringkv
