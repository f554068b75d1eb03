#include "replication/coordinator/reads/scan_rows.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/text.h"
#include "storage/record/record_codec.h"
#include "storage/record/storage_key.h"

namespace ringkv {

void ScanRows::add(const ReplicaScanReply& reply, std::string_view horizon) {
  const auto earlier = static_cast<std::ptrdiff_t>(found_.size());
  for (const ReplicaScanReply::Entry& entry : reply.entries) {
    if (!horizon.empty() && bounds_.precedes(horizon, entry.storage_key)) break;
    found_.push_back({entry.storage_key, entry.record, reply.replica});
  }
  std::inplace_merge(
      found_.begin(), found_.begin() + earlier, found_.end(),
      [this](const Found& a, const Found& b) { return bounds_.precedes(a.storage_key, b.storage_key); });
}

Result<std::vector<ScanRow>> ScanRows::line_up(const OwnersAsked& owners_asked) const {
  std::vector<ScanRow> rows;
  rows.reserve(found_.size());
  std::optional<Partition> last_partition;
  std::ptrdiff_t owners = 0;
  for (auto first = found_.begin(); first != found_.end();) {
    const auto end = std::find_if(first + 1, found_.end(), [first](const Found& other) {
      return other.storage_key != first->storage_key;
    });
    const Partition partition = partition_of(token_at(first->storage_key), view_.ring().partitions());
    if (std::exchange(last_partition, partition) != partition)
      owners = static_cast<std::ptrdiff_t>(owners_asked(partition));
    const std::optional<Hash128> hash = stored_hash_of(first->record);
    const auto has_same_hash = [&hash](const Found& other) { return stored_hash_of(other.record) == hash; };
    if (hash && end - first >= owners && std::all_of(first + 1, end, has_same_hash)) {
      rows.push_back({first->storage_key, first->node, first->record, {}});
      first = end;
      continue;
    }
    ScanRow& row = rows.emplace_back(ScanRow{.storage_key = first->storage_key});
    for (; first != end; ++first) {
      Result<ScanCopy> copy = decoded(first->node, first->record);
      if (!copy.ok()) return copy.status();
      row.copies.push_back(*std::move(copy));
    }
  }
  return rows;
}

Result<std::vector<ScanCopy>> ScanRows::copies_of(ScanRow row) const {
  if (row.agreed.empty()) return std::move(row.copies);
  Result<ScanCopy> copy = decoded(row.first_owner, row.agreed);
  if (!copy.ok()) return copy.status();
  row.copies.emplace_back(*std::move(copy)).stands_for_all = true;
  return std::move(row.copies);
}

Result<ScanCopy> ScanRows::decoded(NodeId node, std::string_view record) const {
  Hash128 hash;
  Result<Record> copy = decode_record(record, hash);
  if (!copy.ok()) return corruption(cat(view_.name_of(node), ": ", copy.status().message()));
  copy->context.vector.read_marks_by(retired_);
  return ScanCopy{node, *std::move(copy), hash};
}

}  // namespace ringkv
