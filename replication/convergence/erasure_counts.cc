#include "replication/convergence/erasure_counts.h"

#include <utility>

namespace ringkv {

void ErasureCounts::on_erased(LeafId leaf) {
  Count& count = counts_[leaf];
  ++count.erasures;
  count.has_grown = true;
  if (counts_.size() <= kLeavesMax) return;
  for (uint64_t forgotten = 1; counts_.size() > kLeavesMax / 2; forgotten *= 2)
    std::erase_if(counts_, [forgotten](const auto& entry) { return entry.second.erasures <= forgotten; });
}

std::optional<LeafId> ErasureCounts::take_due() {
  std::optional<LeafId> due;
  uint64_t most = 0;
  for (auto& [leaf, count] : counts_) {
    const bool has_ended = !std::exchange(count.has_grown, false);
    const uint64_t enough = count.is_rest && has_ended ? kRestWorthCompaction : kWorthCompaction;
    if (count.erasures < enough || count.erasures <= most) continue;
    due = leaf;
    most = count.erasures;
  }
  if (due) counts_[*due] = {.is_rest = most >= kWorthCompaction};
  return due;
}

}  // namespace ringkv
