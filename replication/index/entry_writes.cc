#include "replication/index/entry_writes.h"

#include <bit>

#include "base/plants.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

std::string entry_value(const DueEntries& due) {
  return {static_cast<char>(std::bit_width(due.record_bytes))};
}

DueEntries due_entries(const IndexedBuckets& buckets, const std::string& storage_key,
                       std::string_view record) {
  const auto bucket = buckets.find(bucket_in(storage_key));
  if (bucket == buckets.end()) return {};
  return {entries_of(bucket->second, values_in_record(bucket->second, record), storage_key), record.size()};
}

}  // namespace

Result<DueEntries> read_due_entries(Engine& engine, const IndexedBuckets& buckets,
                                    const std::string& storage_key) {
  if (storage_key.empty()) return DueEntries();
  std::string record;
  const Result<Lookup> found = engine.get_in_passing(Family::kData, storage_key, record);
  if (!found.ok()) return found.status();
  return *found == Lookup::kFound ? due_entries(buckets, storage_key, record) : DueEntries();
}

Result<uint64_t> correct_entries(Engine& engine, const IndexedBuckets& buckets,
                                 const std::vector<IndexSuspect>& suspects, Batch& batch) {
  uint64_t corrections = 0;
  for (const IndexSuspect& suspect : suspects) {
    const Result<DueEntries> due = read_due_entries(engine, buckets, suspect.storage_key);
    if (!due.ok()) return due.status();
    if (suspect.entry.empty()) {
      for (const std::string& entry : due->entries) batch.put(Family::kIndexes, entry, entry_value(*due));
      continue;
    }
    std::string value;
    const Result<Lookup> found = engine.get(Family::kIndexes, suspect.entry, value);
    if (!found.ok()) return found.status();
    const bool is_stored = *found == Lookup::kFound;
    if (is_stored == due->entries.contains(suspect.entry) && !planted(Plant::kIndexTrustsWorker)) continue;
    ++corrections;
    is_stored ? batch.erase(Family::kIndexes, suspect.entry)
              : batch.put(Family::kIndexes, suspect.entry, entry_value(*due));
  }
  return corrections;
}

// An entry that stays is not written again. If a build has yet to write it, the build's walk finds it
// missing.
Status renew_entries(Engine& engine, const IndexedBuckets& buckets, const ListedChanges& changes,
                     Batch& batch) {
  for (const auto& [storage_key, change] : changes) {
    const Result<DueEntries> before =
        change.was_absent ? DueEntries() : read_due_entries(engine, buckets, storage_key);
    if (!before.ok()) return before.status();
    const DueEntries after = change.bytes ? due_entries(buckets, storage_key, *change.bytes) : DueEntries();
    for (const std::string& entry : before->entries) {
      if (!after.entries.contains(entry)) batch.erase(Family::kIndexes, entry);
    }
    const std::string value = entry_value(after);
    for (const std::string& entry : after.entries) {
      if (!before->entries.contains(entry) || value != entry_value(*before))
        batch.put(Family::kIndexes, entry, value);
    }
  }
  return {};
}

}  // namespace ringkv
