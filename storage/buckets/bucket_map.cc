#include "storage/buckets/bucket_map.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/check.h"
#include "base/plants.h"
#include "storage/record/storage_key.h"

namespace ringkv {

BucketMap::BucketMap(const LeafTable& leaves, RowTable table) : leaves_(leaves), table_(std::move(table)) {
  for (Partition partition = 0; to_build_.size() < table_.unbuilt(); ++partition) {
    if (!table_.is_built(partition)) to_build_.insert(to_build_.end(), partition);
  }
}

void BucketMap::adopt(RowTable table) {
  CHECK(open_.empty() && under_way_.empty() && table.partitions() == table_.partitions());
  table_ = std::move(table);
}

void BucketMap::on_change(Token token, std::string_view storage_key, const RecordHead& before,
                          const RecordHead& after) {
  RowChange& change = open_.emplace_back().of_row;
  change.partition = partition_of(token, table_.partitions());
  change.position = position_of_token(token, table_.partitions());
  change.hash = before.hash;
  change.hash ^= after.hash;
  change.before = counts_of(before);
  change.after = counts_of(after);
  change.was_unclear = is_unclear(before);
  change.is_unclear = is_unclear(after);
  if (change.before != change.after) change.bucket = bucket_in(storage_key);
}

void BucketMap::on_drop(Partition partition) {
  open_.push_back({.of_row = {.partition = partition, .hash = leaves_.partition_hash(partition)},
                   .drops_partition = true});
}

void BucketMap::on_batch_closed() {
  CHECK(under_way_.empty());
  under_way_.swap(open_);
}

void BucketMap::on_committed() {
  for (const Change& change : under_way_) {
    if (change.drops_partition) {
      clear(change.of_row.partition);
      continue;
    }
    apply(change.of_row);
    if (planted(Plant::kBuildForgetsWrites)) continue;
    if (const auto build = builds_.find(change.of_row.partition); build != builds_.end())
      build->second.later.push_back(change.of_row);
  }
  under_way_.clear();
}

void BucketMap::apply(const RowChange& change) {
  if (table_.is_built(change.partition) && !table_.apply(change)) distrust(change.partition);
}

void BucketMap::clear(Partition partition) {
  table_.install(partition, {}, {}, /*unclear=*/0);
  to_build_.erase(partition);
  damaged_.erase(partition);
  if (planted(Plant::kBuildSurvivesDrop)) return;
  builds_.erase(partition);
}

void BucketMap::distrust(Partition partition) {
  ++corrections_;
  table_.forget(partition);
  to_build_.insert(partition);
}

BucketMap::HashChanges BucketMap::uncommitted() const {
  HashChanges changes;
  for (const Change& change : under_way_) changes[change.of_row.partition] ^= change.of_row.hash;
  for (const Change& change : open_) changes[change.of_row.partition] ^= change.of_row.hash;
  return changes;
}

// The leaves include what is only staged.
Hash128 BucketMap::committed_hash(Partition partition, const HashChanges& uncommitted) const {
  Hash128 hash = leaves_.partition_hash(partition);
  if (const auto change = uncommitted.find(partition); change != uncommitted.end()) hash ^= change->second;
  return hash;
}

TokenRanges BucketMap::find(const MapSearch& search) {
  const uint32_t all = table_.partitions();
  std::vector<BucketNumber> buckets;
  for (const std::string& name : search.buckets) {
    if (const std::optional<BucketNumber> number = table_.number_of(name)) buckets.push_back(*number);
  }
  const Partition first = partition_of(search.from, all);
  const size_t searched = search.partitions.empty() ? all - first : search.partitions.size();
  std::optional<HashChanges> changes;  // Most searches don't need them.
  TokenRanges ranges;
  size_t found = 0;
  for (size_t i = 0; i < searched; ++i) {
    const Partition partition = search.partitions.empty() ? first + i : search.partitions[i];
    if (partition < first || partition >= all) continue;
    if (found >= search.records_wanted) {
      append_range({first_token_of(partition, all), kAllTokens.last}, ranges);
      break;
    }
    // Under a floor, a missing position would read as a delete.
    if (table_.is_built(partition) && table_.hash(partition) != leaves_.partition_hash(partition)) {
      if (!changes) changes = uncommitted();
      if (table_.hash(partition) != committed_hash(partition, *changes)) distrust(partition);
    }
    found += add_ranges(partition, buckets, search.from, search.records_wanted - found, ranges);
  }
  return ranges;
}

std::vector<PartitionCount> BucketMap::count(std::string_view bucket, std::span<const Partition> partitions) {
  const std::optional<BucketNumber> number = table_.number_of(bucket);
  const HashChanges changes = uncommitted();
  std::vector<PartitionCount> counts;
  counts.reserve(partitions.size());
  for (const Partition partition : partitions) {
    if (!table_.is_built(partition) || table_.hash(partition) != committed_hash(partition, changes)) continue;
    const RowCounts row = number ? table_.find(partition, *number).counts : RowCounts();
    const std::optional<uint64_t> unclear = table_.unclear(partition);
    if (row.records == 0 || unclear == 0U) {
      counts.push_back({partition, table_.hash(partition).low, row.keys, row.expiring_keys > 0});
    } else if (!unclear && !damaged_.contains(partition)) {
      to_build_.insert(partition);
    }
  }
  return counts;
}

// Returns how many records are certain to lie in the new ranges and behind `from`.
size_t BucketMap::add_ranges(Partition partition, const std::vector<BucketNumber>& buckets, Token from,
                             size_t wanted, TokenRanges& ranges) {
  const uint32_t all = table_.partitions();
  const TokenRange tokens = tokens_of_partition(partition, all);
  const bool begins_within = from > tokens.first;
  const MapPosition first = begins_within ? position_of_token(from, all) : 0;
  bool is_listed = table_.is_built(partition);
  size_t records = 0;
  std::vector<MapPosition> positions;
  for (const BucketNumber bucket : buckets) {
    const BucketRow row = table_.find(partition, bucket);
    if (table_.deserves_positions(partition, row) && !damaged_.contains(partition))
      to_build_.insert(partition);
    is_listed = is_listed && row.is_listed();
    records += row.counts.records;
    for (size_t i = row.positions.count_below(first); i < row.positions.size(); ++i)
      positions.push_back(row.positions[i]);
  }
  if (!is_listed) {
    append_range(tokens, ranges);
    return begins_within ? 0 : records;
  }

  if (buckets.size() > 1) std::sort(positions.begin(), positions.end());
  size_t found = 0;
  for (const MapPosition position : positions) {
    TokenRange range = tokens_of_position(partition, position, all);
    if (found == wanted) range.last = tokens.last;
    append_range(range, ranges);
    if (found == wanted) break;
    if (range.first > from) ++found;
  }
  return found;
}

std::vector<Partition> BucketMap::begin_build(uint64_t keys_max) {
  CHECK(builds_.empty() && wants_build());
  const HashChanges changes = uncommitted();
  auto next = to_build_.lower_bound(next_to_build_);
  if (next == to_build_.end()) next = to_build_.begin();
  std::vector<Partition> partitions;
  for (uint64_t keys = 0; next != to_build_.end() && keys < keys_max; ++next) {
    partitions.push_back(*next);
    builds_.emplace(*next, Build{committed_hash(*next, changes)});
    keys += leaves_.partition_total(*next).keys;
    next_to_build_ = *next + 1;
  }
  return partitions;
}

bool BucketMap::finish_build(Partition partition, const PartitionTally& found) {
  const auto build = builds_.extract(partition);
  if (build.empty()) return true;  // The partition was dropped.
  to_build_.erase(partition);
  bool adds_up = found.hash() == build.mapped().pinned_hash;
  if (planted(Plant::kBuildUnaudited)) adds_up = true;
  if (!adds_up && !found.has_undecodable()) {
    table_.forget(partition);
    return false;
  }
  NamedRows rows = found.rows();
  if (!adds_up) {
    // A record that can't be decoded has no hash, and so explains the difference. But another record may be
    // missing too, so the rows keep only their counts, and searches walk the partition.
    for (NamedRow& named : rows) named.row.positions = {};
    damaged_.insert(partition);
  }
  table_.install(partition, adds_up ? found.hash() : build.mapped().pinned_hash, rows,
                 adds_up ? std::optional(found.unclear()) : std::nullopt);
  ++built_;
  for (const RowChange& change : build.mapped().later) apply(change);
  return true;
}

// The builds go around the ring, so that an unreadable partition doesn't hold up the others.
void BucketMap::abandon_build(Partition unreadable) {
  builds_.clear();
  next_to_build_ = unreadable + 1;
}

bool BucketMap::verify(Partition partition, const PartitionTally& found) {
  const bool is_comparable = table_.is_built(partition) && table_.hash(partition) == found.hash();
  const bool has_same_unclear = table_.unclear(partition).value_or(found.unclear()) == found.unclear();
  if (!is_comparable || (has_same_unclear && found.matches(table_.rows_of(partition)))) return true;
  ++corrections_;
  table_.install(partition, found.hash(), found.rows(), found.unclear());
  return false;
}

}  // namespace ringkv
