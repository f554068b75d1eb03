#include "storage/buckets/partition_tally.h"

#include <algorithm>
#include <optional>

#include "storage/record/storage_key.h"

namespace ringkv {

void PartitionTally::add(std::string_view storage_key, const RecordHead& head) {
  hash_ ^= head.hash;
  unclear_ += is_unclear(head) ? 1 : 0;
  count(storage_key, counts_of(head));
}

void PartitionTally::add_stored(std::string_view storage_key, std::string_view bytes) {
  const Result<RecordHead> head = decode_record_head(bytes);
  if (head.ok()) return add(storage_key, *head);
  has_undecodable_ = true;
  count(storage_key, {.records = 1});
}

void PartitionTally::count(std::string_view storage_key, const RowCounts& counts) {
  const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
  if (!parts || counts.records == 0) return;
  auto named = rows_.find(parts->bucket);
  if (named == rows_.end()) named = rows_.emplace(parts->bucket, Row()).first;
  Row& row = named->second;
  if (row.counts.records < PositionList::kSizeMax) {
    PositionList::insert(row.counts.records, position_of_token(parts->token, partitions_), row.positions);
  } else {
    row.positions.clear();
  }
  row.counts += counts;
}

NamedRows PartitionTally::rows() const {
  NamedRows rows;
  for (const auto& [bucket, row] : rows_) rows.push_back({bucket, {row.counts, PositionList(row.positions)}});
  return rows;
}

bool PartitionTally::matches(const NamedRows& others) const {
  const auto is_own = [this](const NamedRow& other) {
    const auto own = rows_.find(other.bucket);
    if (own == rows_.end() || own->second.counts != other.row.counts) return false;
    return !other.row.is_listed() || other.row.positions == PositionList(own->second.positions);
  };
  return others.size() == rows_.size() && std::all_of(others.begin(), others.end(), is_own);
}

}  // namespace ringkv
