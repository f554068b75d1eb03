#include "tools/simulation/checkers/map_checker.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "base/text.h"
#include "storage/record/storage_key.h"

namespace ringkv::simulation {
namespace {

struct RowOnDisk {
  RowCounts counts;
  std::vector<MapPosition> positions;
};

// This doesn't use the map's own way to count.
void add_to_row(const StorageKeyParts& parts, const Record& record, uint32_t partitions, RowOnDisk& row) {
  ++row.counts.records;
  row.positions.push_back(position_of_token(parts.token, partitions));
  const uint64_t bytes = content_bytes(parts.key, record);
  if (bytes == 0 || (record.versions.size() == 1 && is_marker(record.versions.front()))) return;
  ++row.counts.keys;
  row.counts.expiring_keys += is_transient(record.versions) ? 1 : 0;
  row.counts.bytes += bytes;
}

bool needs_more_than_head(const Record& record) {
  const std::vector<Version>& versions = record.versions;
  return std::any_of(versions.begin(), versions.end(), [&versions](const Version& version) {
    return has_intent(version) || (is_typed(version.kind) && versions.size() > 1);
  });
}

bool has_same_positions(const BucketRow& row, const RowOnDisk& found) {
  if (row.positions.size() != found.positions.size()) return false;
  for (size_t i = 0; i < found.positions.size(); ++i) {
    if (row.positions[i] != found.positions[i]) return false;
  }
  return true;
}

bool matches_disk(const RowTable& table, Partition partition, const MemoryDisk& disk) {
  std::map<std::string, RowOnDisk, std::less<>> found;
  uint64_t unclear = 0;
  const StorageKeyRange range = storage_key_range(partition, partition, table.partitions());
  disk.visit(Family::kData, range.lower, range.upper, [&](std::string_view key, std::string_view bytes) {
    const std::optional<StorageKeyParts> parts = parse_storage_key(key);
    const Result<Record> record = decode_record(bytes);
    CHECK(parts && record.ok());
    add_to_row(*parts, *record, table.partitions(), found[std::string(parts->bucket)]);
    unclear += needs_more_than_head(*record) ? 1 : 0;
  });
  if (table.unclear(partition).value_or(unclear) != unclear) return false;
  const NamedRows rows = table.rows_of(partition);
  return rows.size() == found.size() && std::all_of(rows.begin(), rows.end(), [&](const NamedRow& named) {
           const auto row = found.find(named.bucket);
           return row != found.end() && row->second.counts == named.row.counts &&
                  (!named.row.is_listed() || has_same_positions(named.row, row->second));
         });
}

}  // namespace

std::optional<Violation> MapChecker::check(const RecordStore& store, const MemoryDisk& disk) {
  CHECK(store.under_way() == 0);
  const RowTable& table = store.bucket_map().table();
  if (store.bucket_map().corrections() > 0) return Violation{"I20", "it had to correct its bucket map"};
  if (boot_ != store.actor().boot) checked_.assign(table.partitions(), std::nullopt);
  boot_ = store.actor().boot;
  for (Partition partition = 0; partition < table.partitions(); ++partition) {
    if (!table.is_built(partition)) continue;
    const Checked now{table.hash(partition), store.leaves().partition_hash(partition)};
    if (std::exchange(checked_[partition], now) == now || matches_disk(table, partition, disk)) continue;
    return Violation{"I20", cat("the bucket map of partition ", partition, " doesn't match its records")};
  }
  return std::nullopt;
}

}  // namespace ringkv::simulation
