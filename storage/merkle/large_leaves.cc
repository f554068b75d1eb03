#include "storage/merkle/large_leaves.h"

#include <algorithm>

namespace ringkv {
namespace {

constexpr uint64_t kReportedPercentMin = 50;

uint64_t above_average(uint64_t of_leaf, uint64_t of_partition) {
  const uint64_t average = (of_partition - of_leaf) / (kLeavesPerPartition - 1);
  return of_leaf - std::min(of_leaf, average);
}

GroupSize without_markers(const Leaf& leaf, MarkerCounts::Count markers) {
  return {leaf.keys - markers.keys, leaf.bytes - markers.bytes};
}

uint64_t percent_of_limit(const GroupSize& size, const LeafLimits& limits) {
  return std::max(100 * size.keys / limits.group_keys_max, 100 * size.bytes / limits.group_bytes_max);
}

}  // namespace

GroupSize group_size_in(const LeafTable& leaves, const MarkerCounts& markers, LeafId leaf) {
  const Partition partition = leaf / kLeavesPerPartition;
  const GroupSize own = without_markers(leaves.at(leaf), markers.of_leaf(leaf));
  const GroupSize total = without_markers(leaves.partition_total(partition), markers.of_partition(partition));
  return {above_average(own.keys, total.keys), above_average(own.bytes, total.bytes)};
}

uint32_t fullest_group_percent(const LeafTable& leaves, const MarkerCounts& markers, Partition partition,
                               const LeafLimits& limits) {
  const Leaf& total = leaves.partition_total(partition);
  if (percent_of_limit({total.keys, total.bytes}, limits) < kReportedPercentMin) return 0;
  uint64_t most = 0;
  for (uint32_t leaf = 0; leaf < kLeavesPerPartition; ++leaf)
    most = std::max(
        most,
        percent_of_limit(group_size_in(leaves, markers, partition * kLeavesPerPartition + leaf), limits));
  return most < kReportedPercentMin ? 0 : static_cast<uint32_t>(most);
}

bool has_large_leaf(const LeafTable& leaves, Partition partition, const LeafLimits& limits) {
  const auto is_large = [&limits](const Leaf& leaf) { return leaf.keys > limits.window_records; };
  if (!is_large(leaves.partition_total(partition))) return false;
  const LeafPage& page = *leaves.page(partition);
  return std::any_of(page.begin(), page.end(), is_large);
}

}  // namespace ringkv
