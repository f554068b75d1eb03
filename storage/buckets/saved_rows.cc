// In Family::kDigests, for each partition that has records:
//
//   key   'b' | u32 partition, big-endian
//   value u8 format (1 or 2) | u64 partition's hash low | u64 partition's hash high
//         | in format 2: varint unclear records
//         | for each bucket, in order: string stored name | string row (bucket_row.h)
//
// The stores of release 0.7.0 have format 1.
#include "storage/buckets/saved_rows.h"

#include <algorithm>
#include <bit>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/plants.h"

namespace ringkv {
namespace {

constexpr char kSavedRowsPrefix = 'b';
constexpr uint8_t kSavedRowsFormat = 1;
constexpr uint8_t kSavedRowsFormatWithUnclear = 2;
constexpr size_t kSavedRowsBatchBytes = size_t{1} << 20;

struct DecodedRows {
  NamedRows rows;
  std::optional<uint64_t> unclear;
};

std::string saved_rows_key(Partition partition) {
  std::string key(1, kSavedRowsPrefix);
  ByteWriter(key).u32(std::byteswap(partition));
  return key;
}

std::string encode_saved_rows(const Hash128& hash, const NamedRows& rows, std::optional<uint64_t> unclear) {
  std::string value;
  ByteWriter writer(value);
  writer.u8(unclear ? kSavedRowsFormatWithUnclear : kSavedRowsFormat);
  writer.u64(hash.low);
  writer.u64(hash.high);
  if (unclear) writer.varint(*unclear);
  for (const auto& [bucket, row] : rows) {
    const EncodedCounts counts(row.counts);
    writer.string(bucket);
    writer.varint(counts.bytes().size() + row.positions.bytes().size());
    writer.bytes(counts.bytes());
    writer.bytes(row.positions.bytes());
  }
  return value;
}

bool is_well_formed(const BucketRow& row) {
  const size_t bytes = row.positions.bytes().size();
  if (row.counts.records == 0 || bytes % sizeof(MapPosition) != 0) return false;
  if (row.is_listed() && row.positions.size() != row.counts.records) return false;
  for (size_t i = 1; i < row.positions.size(); ++i) {
    if (row.positions[i - 1] > row.positions[i]) return false;
  }
  return true;
}

// Returns nothing unless the value is well-formed and has this hash. The result borrows the value.
std::optional<DecodedRows> decode_saved_rows(std::string_view value, const Hash128& hash) {
  ByteReader reader(value);
  const uint8_t format = reader.u8();
  if (format != kSavedRowsFormat && format != kSavedRowsFormatWithUnclear) return std::nullopt;
  const Hash128 saved_hash{.low = reader.u64(), .high = reader.u64()};
  bool is_stale = saved_hash != hash;
  if (planted(Plant::kTrustSavedMap)) is_stale = false;
  if (is_stale) return std::nullopt;
  std::optional<uint64_t> unclear;
  if (format == kSavedRowsFormatWithUnclear) unclear = reader.varint();
  NamedRows rows;
  while (!reader.at_end()) {
    const std::string_view bucket = reader.string(value.size());
    const BucketRow row = decode_row(reader.string(value.size()));
    const bool is_in_order = rows.empty() || rows.back().bucket < bucket;
    if (!is_in_order || !is_well_formed(row)) return std::nullopt;
    rows.push_back({bucket, row});
  }
  if (!reader.ok() || rows.empty()) return std::nullopt;
  return DecodedRows{std::move(rows), unclear};
}

}  // namespace

SavedPartition saved_rows_of(const RowTable& table, Partition partition) {
  NamedRows rows = table.rows_of(partition);
  std::sort(rows.begin(), rows.end(),
            [](const NamedRow& a, const NamedRow& b) { return a.bucket < b.bucket; });
  if (rows.empty()) return {saved_rows_key(partition), std::string()};
  return {saved_rows_key(partition),
          encode_saved_rows(table.hash(partition), rows, table.unclear(partition))};
}

Status save_rows(Engine& engine, const RowTable& table) {
  const std::unique_ptr<Batch> batch = engine.new_batch();
  for (Partition partition = 0; partition < table.partitions(); ++partition) {
    if (!table.needs_saving(partition)) continue;
    const SavedPartition rows = saved_rows_of(table, partition);
    if (rows.value.empty()) {
      batch->erase(Family::kDigests, rows.key);
    } else {
      batch->put(Family::kDigests, rows.key, rows.value);
    }
    if (batch->bytes() < kSavedRowsBatchBytes) continue;
    if (Status status = engine.write(*batch, /*sync=*/false); !status.ok()) return status;
  }
  return batch->empty() ? Status() : engine.write(*batch, /*sync=*/false);
}

Result<RowTable> recover_rows(Engine& engine, const LeafTable& leaves, const MapLimits& limits) {
  RowTable table(leaves);
  table.set_limits(limits);
  if (table.unbuilt() == 0) return table;
  const std::unique_ptr<Cursor> cursor =
      engine.seek(Family::kDigests, std::string(1, kSavedRowsPrefix), std::string(1, kSavedRowsPrefix + 1));
  for (; cursor->valid(); cursor->next()) {
    ByteReader key(cursor->key().substr(1));
    const Partition partition = std::byteswap(key.u32());
    if (!key.finished() || partition >= table.partitions() || table.is_built(partition)) continue;
    const Hash128& hash = leaves.partition_hash(partition);
    const std::optional<DecodedRows> saved = decode_saved_rows(cursor->value(), hash);
    if (!saved) continue;
    table.install(partition, hash, saved->rows, saved->unclear);
    table.note_saved(partition);
  }
  if (!cursor->status().ok()) return cursor->status();
  return table;
}

}  // namespace ringkv
