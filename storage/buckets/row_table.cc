#include "storage/buckets/row_table.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "base/plants.h"

namespace ringkv {
namespace {

// Returns false if the list lacks the position of a record that goes.
bool change_positions(const RowChange& change, std::string& positions) {
  const PositionList list(positions);
  const size_t index = list.count_below(change.position);
  if (change.after.records > 0) {
    PositionList::insert(index, change.position, positions);
    return true;
  }
  if (index == list.size() || list[index] != change.position) return false;
  PositionList::erase(index, positions);
  if (planted(Plant::kEraseSharedPosition)) change_positions(change, positions);
  return true;
}

}  // namespace

RowTable::RowTable(const LeafTable& leaves) : partitions_(leaves.partitions()) {
  for (Partition partition = 0; partition < partitions(); ++partition) {
    if (leaves.partition_total(partition) != Leaf()) forget(partition);
  }
}

void RowTable::set_limits(const MapLimits& limits) {
  limits_ = limits;
  keep_to_limit();
}

std::optional<BucketNumber> RowTable::number_of(std::string_view bucket) const {
  const auto found = numbers_.find(bucket);
  return found == numbers_.end() ? std::nullopt : std::optional(found->second);
}

std::vector<std::string> RowTable::buckets() const {
  std::vector<std::string> names;
  names.reserve(numbers_.size());
  for (const auto& [name, number] : numbers_) names.push_back(name);
  return names;
}

// The lowest free number keeps the packed rows short. The caller must give the bucket a row.
BucketNumber RowTable::take_number(std::string_view bucket) {
  if (const std::optional<BucketNumber> number = number_of(bucket)) return *number;
  const auto free =
      std::find_if(buckets_.begin(), buckets_.end(), [](const Bucket& other) { return other.rows == 0; });
  const auto number = static_cast<BucketNumber>(free - buckets_.begin());
  if (free == buckets_.end()) buckets_.emplace_back();
  buckets_[number].name = bucket;
  numbers_.emplace(bucket, number);
  return number;
}

BucketRow RowTable::find(Partition partition, BucketNumber bucket) const {
  const PackedRows* packed = partitions_[partition].packed.get();
  return packed == nullptr ? BucketRow() : packed->find(bucket);
}

std::vector<std::pair<BucketNumber, BucketRow>> RowTable::all_rows(Partition partition) const {
  const PackedRows* packed = partitions_[partition].packed.get();
  return packed == nullptr ? std::vector<std::pair<BucketNumber, BucketRow>>() : packed->all();
}

NamedRows RowTable::rows_of(Partition partition) const {
  NamedRows rows;
  for (const auto& [bucket, row] : all_rows(partition)) rows.push_back({buckets_[bucket].name, row});
  return rows;
}

bool RowTable::is_too_long(const BucketRow& row, uint64_t records_of_partition) const {
  const uint64_t size_max = std::max(limits_.short_list, records_of_partition / limits_.parts_of_partition);
  return row.positions.size() > std::min<uint64_t>(size_max, PositionList::kSizeMax);
}

// A row gets a list of positions only if it is well below the limits. Otherwise a few more records would make
// it lose the list again.
bool RowTable::deserves_positions(Partition partition, const BucketRow& row) const {
  const uint64_t records = row.counts.records;
  const bool is_small = 2 * records * limits_.parts_of_partition < counts(partition).records &&
                        2 * records <= PositionList::kSizeMax;
  const bool has_room = positions_ + records <= limits_.positions_max / 4 * 3;
  return !row.is_listed() && is_small && has_room;
}

// Every change of a row passes through here, except when all rows of a partition are removed.
void RowTable::replace_row(Partition partition, BucketNumber bucket, const BucketRow& before,
                           const BucketRow& after) {
  PartitionRows& rows = partitions_[partition];
  rows.counts -= before.counts;
  rows.counts += after.counts;
  rows.positions += after.positions.size() - before.positions.size();
  positions_ += after.positions.size() - before.positions.size();
  buckets_[bucket].totals.on_row_changed(rows.counted, before.counts, after.counts);
  if (before.counts.records == 0) ++buckets_[bucket].rows;
  if (after.counts.records == 0 && --buckets_[bucket].rows == 0) numbers_.erase(buckets_[bucket].name);

  memory_bytes_ -= rows.packed == nullptr ? 0 : rows.packed->memory_bytes();
  if (rows.packed == nullptr) rows.packed = std::make_shared<PackedRows>();
  bool is_shared = rows.packed.use_count() > 1;
  if (planted(Plant::kLiveMap)) is_shared = false;
  if (is_shared) rows.packed = std::make_shared<PackedRows>(*rows.packed);
  rows.packed->set(bucket, after);
  if (rows.counts.records == 0) rows.packed = nullptr;
  memory_bytes_ += rows.packed == nullptr ? 0 : rows.packed->memory_bytes();
}

void BucketTotals::on_row_changed(Counted counted, const RowCounts& before, const RowCounts& after) {
  if (counted == Counted::kNot) return;
  copies -= before;
  copies += after;
  squared_bytes -= Wide{before.bytes} * before.bytes;
  squared_bytes += Wide{after.bytes} * after.bytes;
  if (counted != Counted::kAsFirstOwner) return;
  first_owned -= before;
  first_owned += after;
}

void RowTable::remove_rows(Partition partition) {
  PartitionRows& rows = partitions_[partition];
  for (const auto& [bucket, row] : all_rows(partition)) {
    buckets_[bucket].totals.on_row_changed(rows.counted, row.counts, {});
    if (--buckets_[bucket].rows == 0) numbers_.erase(buckets_[bucket].name);
  }
  positions_ -= rows.positions;
  memory_bytes_ -= rows.packed == nullptr ? 0 : rows.packed->memory_bytes();
  unbuilt_ -= rows.is_built ? 0 : 1;
  rows = {.counted = rows.counted, .is_saved = false};
}

void RowTable::install(Partition partition, const Hash128& hash, const NamedRows& rows,
                       std::optional<uint64_t> unclear) {
  remove_rows(partition);
  partitions_[partition].hash = hash;
  partitions_[partition].unclear = unclear;
  uint64_t records = 0;
  for (const NamedRow& named : rows) records += named.row.counts.records;
  for (const auto& [bucket, row] : rows) {
    CHECK(row.counts.records > 0);
    replace_row(partition, take_number(bucket), {}, is_too_long(row, records) ? BucketRow{row.counts} : row);
  }
  keep_to_limit();
}

void RowTable::forget(Partition partition) {
  remove_rows(partition);
  partitions_[partition].is_built = false;
  ++unbuilt_;
}

bool RowTable::apply(const RowChange& change) {
  PartitionRows& rows = partitions_[change.partition];
  CHECK(rows.is_built);
  rows.hash ^= change.hash;
  rows.is_saved = false;
  if (rows.unclear && change.was_unclear != change.is_unclear) {
    if (change.was_unclear && *rows.unclear == 0) return false;
    rows.unclear = change.is_unclear ? *rows.unclear + 1 : *rows.unclear - 1;
  }
  if (change.before == change.after) return true;

  const std::optional<BucketNumber> known = number_of(change.bucket);
  const BucketRow before = known ? find(change.partition, *known) : BucketRow();
  if (!before.counts.includes(change.before)) return false;
  BucketRow after = before;
  after.counts -= change.before;
  after.counts += change.after;
  if (before.is_listed()) {
    changed_positions_ = before.positions.bytes();
    const bool keeps_positions = after.counts.records == before.counts.records;
    if (!keeps_positions && !change_positions(change, changed_positions_)) return false;
    after.positions = PositionList(changed_positions_);
    if (is_too_long(after, rows.counts.records)) after.positions = {};
  }
  replace_row(change.partition, known ? *known : take_number(change.bucket), before, after);
  keep_to_limit();
  return true;
}

// The partition with the most positions gives up its longest lists. It gives up an eighth at once, so that
// few changes pay for the search.
void RowTable::keep_to_limit() {
  while (positions_ > limits_.positions_max) {
    const auto fullest = std::max_element(
        partitions_.begin(), partitions_.end(),
        [](const PartitionRows& a, const PartitionRows& b) { return a.positions < b.positions; });
    const auto partition = static_cast<Partition>(fullest - partitions_.begin());
    std::vector<std::pair<size_t, BucketNumber>> lengths;
    for (const auto& [bucket, row] : all_rows(partition)) lengths.emplace_back(row.positions.size(), bucket);
    std::sort(lengths.begin(), lengths.end());
    for (const uint64_t kept = fullest->positions * 7 / 8; fullest->positions > kept; lengths.pop_back()) {
      const BucketRow row = find(partition, lengths.back().second);
      replace_row(partition, lengths.back().second, row, {row.counts});
    }
  }
}

void RowTable::set_counted(Partition partition, Counted counted) {
  const Counted before = std::exchange(partitions_[partition].counted, counted);
  if (before == counted) return;
  for (const auto& [bucket, row] : all_rows(partition)) {
    buckets_[bucket].totals.on_row_changed(before, row.counts, {});
    buckets_[bucket].totals.on_row_changed(counted, {}, row.counts);
  }
}

BucketTotals RowTable::totals(std::string_view bucket, const CountsByPartition& left_out) const {
  const std::optional<BucketNumber> number = number_of(bucket);
  if (!number) return {};
  BucketTotals totals = buckets_[*number].totals;
  for (const auto& [partition, part] : left_out) {
    if (!is_built(partition)) continue;
    const RowCounts row = find(partition, *number).counts;
    totals.on_row_changed(partitions_[partition].counted, row, row.without(part));
  }
  return totals;
}

}  // namespace ringkv
