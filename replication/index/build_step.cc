#include "replication/index/build_step.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

constexpr size_t kBytesOfBuildStep = size_t{512} << 10;

// Returns the position of the next step, or nothing at the bucket's end.
template <class Visit>
Result<std::optional<std::string>> walk_build_step(Engine& engine, const BuildStep& step, Visit visit) {
  // Blocks that seeks have found are kept, because the second walk would pay for each of them again.
  const Caching caching = step.ranges.size() > kRecordsOfBuildStep / 4 ? Caching::kOn : Caching::kOff;
  const std::unique_ptr<Cursor> cursor = seek_records(engine, step.ranges, step.from, "", caching);
  size_t records = 0;
  size_t bytes = 0;
  for (; cursor->valid(); cursor->next()) {
    if (records == kRecordsOfBuildStep || bytes >= kBytesOfBuildStep)
      return std::optional(std::string(cursor->key()));
    bytes += cursor->key().size() + cursor->value().size();
    const std::optional<StorageKeyParts> parts = parse_storage_key(cursor->key());
    if (!parts || parts->bucket != step.bucket) continue;
    ++records;
    visit(cursor->key(), cursor->value());
  }
  if (!cursor->status().ok()) return cursor->status();
  return std::optional<std::string>();
}

}  // namespace

Status read_ahead(Engine& engine, const BuildStep& step) {
  return walk_build_step(engine, step, [](std::string_view, std::string_view) {}).status();
}

Status take_build_step(Engine& engine, const BuildStep& step, const BucketDescription& bucket,
                       BuildStates& states, Batch& batch) {
  BuildStates advanced = states;
  const auto visit = [&](std::string_view storage_key, std::string_view record) {
    const DueEntries due(bucket, storage_key, record);
    for (const IndexDescription& index : bucket.indexes) {
      const auto stepped = std::find_if(step.indexes.begin(), step.indexes.end(),
                                        [&index](const BuildStep::Index& one) { return one.id == index.id; });
      if (stepped == step.indexes.end()) continue;
      due.add_to(index, storage_key, advanced.at(index.id).counts);
      if (!stepped->needs_entries) continue;
      for (const std::string& entry : due.entries) {
        if (index_of_entry(entry) == index.id) batch.put(Family::kIndexes, entry, due.entry_value());
      }
    }
  };
  const Result<std::optional<std::string>> next = walk_build_step(engine, step, visit);
  if (!next.ok()) return next.status();
  for (const BuildStep::Index& index : step.indexes) {
    if (const auto state = advanced.find(index.id); state != advanced.end()) state->second.position = *next;
  }
  states = std::move(advanced);
  return {};
}

}  // namespace ringkv
