#include "replication/convergence/erasure_counts.h"

#include <algorithm>

namespace ringkv {

void ErasureCounts::on_erased(LeafId leaf) {
  ++counts_[leaf];
  if (counts_.size() <= kLeavesMax) return;
  for (uint64_t forgotten = 1; counts_.size() > kLeavesMax / 2; forgotten *= 2)
    std::erase_if(counts_, [forgotten](const auto& entry) { return entry.second <= forgotten; });
}

std::optional<LeafId> ErasureCounts::take_due() {
  const auto most = std::max_element(counts_.begin(), counts_.end(),
                                     [](const auto& a, const auto& b) { return a.second < b.second; });
  if (most == counts_.end() || most->second < kWorthCompaction) return std::nullopt;
  return counts_.extract(most).key();
}

}  // namespace ringkv
