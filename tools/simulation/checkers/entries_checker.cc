#include "tools/simulation/checkers/entries_checker.h"

#include <algorithm>
#include <map>
#include <memory>
#include <string>

#include "base/text.h"
#include "replication/index/build_state.h"
#include "replication/index/entries.h"
#include "storage/record/storage_key.h"
#include "storage/recovery.h"

namespace ringkv::simulation {
namespace {

std::string meta_record_on(const MemoryDisk& disk, std::string_view key) {
  const std::unique_ptr<MemoryDisk> copy = disk.copy(Family::kMeta);
  std::string value;
  CHECK(MemoryEngine(*copy).get(Family::kMeta, key, value).ok());
  return value;
}

// Returns false if a file is damaged.
template <class Visit>
bool walk_family(const MemoryDisk& disk, Family family, Visit visit) {
  const std::unique_ptr<MemoryDisk> copy = disk.copy(family);
  MemoryEngine engine(*copy);
  const std::unique_ptr<Cursor> cursor = engine.seek(family, {}, {});
  for (; cursor->valid(); cursor->next()) visit(cursor->key(), cursor->value());
  return cursor->status().ok();
}

// Counts that the member has yet to finish or to renew may be anything.
bool has_counts(const MemoryDisk& disk, uint64_t index, const IndexCounts& counts) {
  const std::optional<StoredBuildState> stored =
      decode_build_state(meta_record_on(disk, build_state_key(index)));
  if (!stored || stored->state.position || stored->state.is_outdated) return true;
  return stored->state.counts.keys == counts.keys && stored->state.counts.skipped == counts.skipped;
}

}  // namespace

EntriesVerdict check_index_entries(const MemoryDisk& disk) {
  const Result<RingDescription> ring = decode_ring_description(meta_record_on(disk, kRingKey));
  if (!ring.ok()) return {};
  IndexEntries stored;
  IndexEntries due;
  std::map<uint64_t, IndexCounts> counts;
  const auto add_stored = [&](std::string_view entry, std::string_view) { stored.emplace(entry); };
  const auto add_due = [&](std::string_view storage_key, std::string_view record) {
    const BucketDescription* bucket = ring->find_stored_bucket(bucket_in(storage_key));
    if (bucket == nullptr || bucket->indexes.empty()) return;
    DueEntries of_record(*bucket, storage_key, record);
    for (const IndexDescription& index : bucket->indexes)
      of_record.add_to(index, storage_key, counts[index.id]);
    due.merge(of_record.entries);
  };
  if (!walk_family(disk, Family::kIndexes, add_stored) || !walk_family(disk, Family::kData, add_due))
    return {.is_damaged = true};

  const CheckState state = decode_check_state(meta_record_on(disk, kIndexStateKey)).value_or(CheckState());
  EntriesVerdict verdict{.is_built = true};
  for (const BucketDescription& bucket : ring->buckets) {
    for (const IndexDescription& index : bucket.indexes) {
      verdict.is_built = verdict.is_built && state.ready.contains(index.id);
      if (!state.ready.contains(index.id)) continue;
      if (!has_counts(disk, index.id, counts[index.id]))
        return {Violation{"I19", cat("index ", index.name, " has wrong counts")}};
      for (const std::string& entry : due) {
        const std::optional<EntryTarget> target = target_of_entry(index, entry);
        if (target && !stored.contains(entry))
          return {Violation{"I19", cat("index ", index.name, " lacks key ", display_key(target->key))}};
      }
    }
  }
  verdict.is_checked = verdict.is_built && state.walk == CheckWalk::kNone;
  const auto stray = std::find_if(stored.begin(), stored.end(),
                                  [&due](const std::string& entry) { return !due.contains(entry); });
  if (verdict.is_checked && stray != stored.end())
    verdict.violation = Violation{"I19", cat("no record has the index entry ", display_key(*stray))};
  return verdict;
}

}  // namespace ringkv::simulation
