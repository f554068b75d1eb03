#include "replication/index/build_step.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "replication/index/entries.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

constexpr size_t kBytesOfBuildStep = size_t{512} << 10;

struct WalkedStep {
  std::optional<std::string> next;  // There is none at the bucket's end.
  DiskWork work;
};

template <class Visit>
Result<WalkedStep> walk_build_step(Engine& engine, const BuildStep& step, Visit visit) {
  // Blocks that seeks have found are kept, because the second walk would pay for each of them again.
  const Caching caching = step.ranges.size() > kRecordsOfBuildStep / 4 ? Caching::kOn : Caching::kOff;
  const std::unique_ptr<Cursor> cursor = seek_records(engine, step.ranges, step.from, "", caching);
  size_t records = 0;
  DiskWork work{.seeks = step.ranges.size()};
  for (; cursor->valid(); cursor->next()) {
    if (records == kRecordsOfBuildStep || work.bytes >= kBytesOfBuildStep)
      return WalkedStep{std::string(cursor->key()), work};
    ++work.records;
    work.bytes += cursor->key().size() + cursor->value().size();
    const std::optional<StorageKeyParts> parts = parse_storage_key(cursor->key());
    if (!parts || parts->bucket != step.bucket) continue;
    ++records;
    work.writes += step.indexes.size();
    visit(cursor->key(), cursor->value());
  }
  if (!cursor->status().ok()) return cursor->status();
  return WalkedStep{std::nullopt, work};
}

}  // namespace

Result<DiskWork> read_ahead(Engine& engine, const BuildStep& step) {
  const Result<WalkedStep> walked = walk_build_step(engine, step, [](std::string_view, std::string_view) {});
  if (!walked.ok()) return walked.status();
  return walked->work;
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
  const Result<WalkedStep> walked = walk_build_step(engine, step, visit);
  if (!walked.ok()) return walked.status();
  for (const BuildStep::Index& index : step.indexes) {
    if (const auto state = advanced.find(index.id); state != advanced.end())
      state->second.position = walked->next;
  }
  states = std::move(advanced);
  return {};
}

}  // namespace ringkv
