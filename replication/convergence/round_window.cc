#include "replication/convergence/round_window.h"

#include "storage/merkle/leaf_sums.h"

namespace ringkv {
namespace {

// The puller keeps no values, but the source reads them all in one step to hash the window.
constexpr uint64_t kWindowBytesMax = uint64_t{8} << 20;

}  // namespace

void RoundWindow::add(std::string storage_key, Held held, uint64_t content_bytes) {
  bytes_ += storage_key.size() + content_bytes;
  records_[std::move(storage_key)] = std::move(held);
}

bool RoundWindow::is_full(size_t records_max) const {
  return records_.size() >= records_max || bytes_ >= kWindowBytesMax;
}

void RoundWindow::move_on() {
  after_ = std::exchange(through_, {});
  records_.clear();
  bytes_ = 0;
}

uint32_t RoundWindow::leaf_with(std::string_view storage_key) const {
  return leaf_at(storage_key, ring_partitions_) % kLeavesPerPartition;
}

LeafSet RoundWindow::leaves() const {
  const uint32_t first = is_first() ? 0 : leaf_with(after_);
  const uint32_t last = is_last() ? kLeavesPerPartition - 1 : leaf_with(through_);
  const LeafSet all = LeafSet().set();
  return (all << first) & (all >> (kLeavesPerPartition - 1 - last));
}

WindowDigest RoundWindow::digest_in(const LeafSet& leaves) const {
  WindowDigest digest;
  for (const auto& [storage_key, held] : records_) {
    if (!leaves[leaf_with(storage_key)]) continue;
    digest.hash ^= held.hash;
    ++digest.records;
  }
  return digest;
}

void RoundWindow::mark_listed(const LeafSet& leaves) {
  for (auto& [storage_key, held] : records_) held.listed = held.listed || leaves[leaf_with(storage_key)];
}

}  // namespace ringkv
