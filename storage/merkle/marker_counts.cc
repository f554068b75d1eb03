// In Family::kDigests, for each leaf that has markers:
//
//   key   'm' | u32 leaf, little-endian
//   value u8 format (1) | u64 leaf's hash low | u64 leaf's hash high | varint keys | varint bytes
#include "storage/merkle/marker_counts.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>

#include "base/bytes.h"
#include "base/ring/stored_bucket.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

constexpr char kMarkerCountPrefix = 'm';
constexpr uint8_t kMarkerCountFormat = 1;

bool is_marker_in_group(const RecordHead& head, std::string_view storage_key) {
  if (!head.marker) return false;
  const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
  return parts && bucket_separator(parts->bucket);
}

}  // namespace

Result<MarkerCounts> MarkerCounts::recover(Engine& engine, const LeafTable& leaves) {
  MarkerCounts counts;
  const std::unique_ptr<Cursor> cursor = engine.seek(Family::kDigests, std::string(1, kMarkerCountPrefix),
                                                     std::string(1, kMarkerCountPrefix + 1));
  for (; cursor->valid(); cursor->next()) {
    ByteReader key(cursor->key().substr(1));
    const LeafId leaf = key.u32();
    if (!key.finished() || leaf / kLeavesPerPartition >= leaves.partitions()) continue;
    ByteReader value(cursor->value());
    const uint8_t format = value.u8();
    const Hash128 hash{.low = value.u64(), .high = value.u64()};
    const Count count{.keys = value.varint(), .bytes = value.varint()};
    if (format == kMarkerCountFormat && value.finished() && hash == leaves.at(leaf).hash) {
      counts.set(leaf, count);
    } else {
      counts.changed_.insert(leaf);  // The next batch erases it.
    }
  }
  if (!cursor->status().ok()) return cursor->status();
  return counts;
}

MarkerCounts::Count MarkerCounts::of_leaf(LeafId leaf) const {
  const auto found = by_leaf_.find(leaf);
  return found == by_leaf_.end() ? Count() : found->second;
}

MarkerCounts::Count MarkerCounts::of_partition(Partition partition) const {
  const auto found = by_partition_.find(partition);
  return found == by_partition_.end() ? Count() : found->second;
}

void MarkerCounts::on_change(LeafId leaf, std::string_view storage_key, const RecordHead& before,
                             const RecordHead& after) {
  Count count = of_leaf(leaf);
  const bool adds_marker = is_marker_in_group(after, storage_key);
  if (count.keys == 0 && !adds_marker) return;
  if (count.keys > 0 && is_marker_in_group(before, storage_key))
    count = {count.keys - 1, count.bytes - std::min(count.bytes, before.content_bytes)};
  if (adds_marker) count = {count.keys + 1, count.bytes + after.content_bytes};
  set(leaf, count);
  changed_.insert(leaf);
}

void MarkerCounts::drop(Partition partition) {
  for (LeafId leaf = partition * kLeavesPerPartition; by_partition_.contains(partition); ++leaf) {
    if (!by_leaf_.contains(leaf)) continue;
    set(leaf, {});
    changed_.insert(leaf);
  }
}

void MarkerCounts::put_changes(const LeafTable& leaves, Batch& batch) {
  for (const LeafId leaf : changed_) {
    std::string key(1, kMarkerCountPrefix);
    ByteWriter(key).u32(leaf);
    const Count count = of_leaf(leaf);
    if (count.keys == 0) {
      batch.erase(Family::kDigests, key);
      continue;
    }
    std::string value;
    ByteWriter writer(value);
    writer.u8(kMarkerCountFormat);
    writer.u64(leaves.at(leaf).hash.low);
    writer.u64(leaves.at(leaf).hash.high);
    writer.varint(count.keys);
    writer.varint(count.bytes);
    batch.put(Family::kDigests, key, value);
  }
  changed_.clear();
}

void MarkerCounts::set(LeafId leaf, Count count) {
  if (count.keys == 0) count.bytes = 0;
  const Partition partition = leaf / kLeavesPerPartition;
  Count& own = by_leaf_[leaf];
  Count& total = by_partition_[partition];
  total.keys += count.keys - own.keys;
  total.bytes += count.bytes - own.bytes;
  own = count;
  if (own.keys == 0) by_leaf_.erase(leaf);
  if (total.keys == 0) by_partition_.erase(partition);
}

}  // namespace ringkv
