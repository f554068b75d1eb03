#include "storage/merkle/leaf_sums.h"

#include <memory>

#include "base/ring/token.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

Result<FoundRecord> read_record_and_leaf(Engine& engine, std::string_view storage_key, uint32_t partitions) {
  FoundRecord found;
  const LeafId leaf = leaf_at(storage_key, partitions);
  Leaf& sum = found.sums[leaf];
  const std::unique_ptr<Cursor> cursor =
      engine.seek(Family::kData, first_key_of_leaf(leaf, partitions), end_key_of_leaf(leaf, partitions));
  for (; cursor->valid(); cursor->next()) {
    add_stored_record(cursor->key(), cursor->value(), sum);
    if (cursor->key() != storage_key) continue;
    if (cursor->value().empty()) return empty_record();
    found.bytes = cursor->value();
  }
  if (!cursor->status().ok()) return cursor->status();
  return found;
}

}  // namespace

void add_record(const RecordHead& head, Leaf& sum) {
  sum.hash ^= head.hash;
  sum.keys += head.content_bytes > 0 ? 1 : 0;
  sum.bytes += head.content_bytes;
}

void add_stored_record(std::string_view storage_key, std::string_view bytes, Leaf& sum) {
  const Result<RecordHead> head = decode_record_head(bytes);
  if (head.ok() && parse_storage_key(storage_key)) add_record(*head, sum);
}

LeafId leaf_at(std::string_view position, uint32_t partitions) {
  return leaf_of(token_at(position), partitions);
}

std::string first_key_of_leaf(LeafId leaf, uint32_t partitions) {
  return first_storage_key(leaf, partitions * kLeavesPerPartition);
}

std::string end_key_of_leaf(LeafId leaf, uint32_t partitions) {
  return end_storage_key(leaf, partitions * kLeavesPerPartition);
}

Result<FoundRecord> read_record(Engine& engine, std::string_view storage_key, SumLeaf sum_leaf,
                                uint32_t partitions, Caching caching) {
  if (sum_leaf == SumLeaf::kAlways) return read_record_and_leaf(engine, storage_key, partitions);
  FoundRecord found;
  const Result<Lookup> lookup = caching == Caching::kOn
                                    ? engine.get(Family::kData, storage_key, found.bytes)
                                    : engine.get_in_passing(Family::kData, storage_key, found.bytes);
  if (!lookup.ok()) return lookup.status();
  if (*lookup == Lookup::kFound && found.bytes.empty()) return empty_record();
  if (*lookup == Lookup::kAbsent && sum_leaf == SumLeaf::kIfAbsent)
    return read_record_and_leaf(engine, storage_key, partitions);
  return found;
}

}  // namespace ringkv
