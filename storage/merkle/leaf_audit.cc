#include "storage/merkle/leaf_audit.h"

#include <algorithm>

#include "base/check.h"

namespace ringkv {

LeafAudit::LeafAudit(const LeafTable& leaves, BatchNumber last_committed)
    : leaves_(leaves), last_committed_(last_committed) {
  for (Partition partition = 0; partition < leaves.partitions(); ++partition) {
    const LeafPage* page = leaves.page(partition);
    if (page == nullptr) continue;
    LeafSet filled;
    // Most leaves of a small store are empty, and this loop is a large part of opening it.
    for (uint32_t leaf = 0; leaf < kLeavesPerPartition; ++leaf) {
      const Leaf& sums = (*page)[leaf];
      if ((sums.hash.low | sums.hash.high | sums.keys | sums.bytes) != 0) filled[leaf] = true;
    }
    if (filled.any()) unverified_.emplace(partition, filled);
  }
}

void LeafAudit::on_committed(BatchNumber batch) {
  last_committed_ = batch;
  const BatchNumber needed_after = checks_.empty() ? batch : *checks_.begin();
  const auto is_obsolete = [&](const Change& change) { return change.batch <= needed_after; };
  changes_.erase(changes_.begin(), std::find_if_not(changes_.begin(), changes_.end(), is_obsolete));
}

bool LeafAudit::is_changed_by(LeafId leaf, BatchNumber batch) const {
  return std::any_of(changes_.begin(), changes_.end(),
                     [&](const Change& change) { return change.leaf == leaf && change.batch == batch; });
}

LeafCheck LeafAudit::begin() {
  checks_.insert(last_committed_);
  return {last_committed_};
}

std::optional<LeafId> LeafAudit::finish(LeafCheck check, const LeafSums& sums) {
  const auto begun = checks_.find(check.last_committed);
  CHECK(begun != checks_.end());
  checks_.erase(begun);
  for (const auto& [leaf, sum] : sums) {
    if (!has_had(check, leaf, sum)) return leaf;
    mark_verified(leaf);
  }
  return std::nullopt;
}

bool LeafAudit::has_had(LeafCheck check, LeafId leaf, const Leaf& value) const {
  if (leaves_.at(leaf) == value) return true;
  return std::any_of(changes_.begin(), changes_.end(), [&](const Change& change) {
    return change.leaf == leaf && change.batch > check.last_committed && change.before == value;
  });
}

bool LeafAudit::is_verified(LeafId leaf) const {
  const auto page = unverified_.find(leaf / kLeavesPerPartition);
  return page == unverified_.end() || !page->second[leaf % kLeavesPerPartition];
}

void LeafAudit::mark_verified(LeafId leaf) {
  const auto page = unverified_.find(leaf / kLeavesPerPartition);
  if (page == unverified_.end()) return;
  page->second.reset(leaf % kLeavesPerPartition);
  if (page->second.none()) unverified_.erase(page);
}

}  // namespace ringkv
