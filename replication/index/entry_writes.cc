#include "replication/index/entry_writes.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/plants.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

Status correct_entries(Engine& engine, IndexBatch& work, Batch& batch) {
  for (const IndexSuspect& suspect : work.suspects) {
    const Result<DueEntries> due = read_due_entries(engine, *work.buckets, suspect.storage_key);
    if (!due.ok()) return due.status();
    std::string value;
    const Result<Lookup> found = engine.get(Family::kIndexes, suspect.entry, value);
    if (!found.ok()) return found.status();
    const bool is_stored = *found == Lookup::kFound;
    bool is_correct = is_stored == due->entries.contains(suspect.entry);
    if (planted(Plant::kIndexTrustsWorker)) is_correct = false;
    if (is_correct) continue;
    ++work.corrections;
    if (is_stored) {
      batch.erase(Family::kIndexes, suspect.entry);
      continue;
    }
    batch.put(Family::kIndexes, suspect.entry, due->entry_value());
    if (planted(Plant::kRepairKeepsGap)) continue;
    work.added.push_back(suspect.entry);
  }
  return {};
}

struct NewEntry {
  std::string entry;
  std::string value;
};

// An entry that stays is not written again. If a build has yet to write it, the build's walk will.
void renew_entries(const DueEntries& before, const DueEntries& after, std::vector<NewEntry>& added,
                   Batch& batch) {
  for (const std::string& entry : before.entries) {
    if (!after.entries.contains(entry)) batch.erase(Family::kIndexes, entry);
  }
  const std::string value = after.entry_value();
  for (const std::string& entry : after.entries) {
    if (before.entries.contains(entry) && value == before.entry_value()) continue;
    added.push_back({entry, value});
  }
}

// The memtable takes entries faster in their order.
void put_in_order(std::vector<NewEntry> added, IndexBatch& work, Batch& batch) {
  std::sort(added.begin(), added.end(),
            [](const NewEntry& a, const NewEntry& b) { return a.entry < b.entry; });
  for (NewEntry& one : added) {
    batch.put(Family::kIndexes, one.entry, one.value);
    work.added.push_back(std::move(one.entry));
  }
}

void list_changed_entries(const std::string& storage_key, const DueEntries& before, const DueEntries& after,
                          IndexBatch& work) {
  std::vector<std::string> entries;
  std::set_symmetric_difference(before.entries.begin(), before.entries.end(), after.entries.begin(),
                                after.entries.end(), std::back_inserter(entries));
  for (std::string& entry : entries) work.changed_entries.push_back({storage_key, std::move(entry)});
}

Status apply_changes(Engine& engine, IndexBatch& work, Batch& batch) {
  std::vector<NewEntry> added;
  for (const auto& [storage_key, change] : work.changes) {
    const auto named = work.buckets->find(bucket_in(storage_key));
    if (named == work.buckets->end()) continue;
    const BucketDescription& bucket = named->second;
    const Result<DueEntries> before =
        change.was_absent ? DueEntries() : read_due_entries(engine, *work.buckets, storage_key);
    if (!before.ok()) return before.status();
    const DueEntries after = change.bytes ? DueEntries(bucket, storage_key, *change.bytes) : DueEntries();
    renew_entries(*before, after, added, batch);
    if (work.lists_changed_entries) list_changed_entries(storage_key, *before, after, work);
    for (const IndexDescription& index : bucket.indexes) {
      BuildState& state = work.states.at(index.id);
      bool is_ahead_of_walk = !state.has_counted(storage_key);
      if (planted(Plant::kIndexCountsAhead)) is_ahead_of_walk = false;
      if (is_ahead_of_walk) continue;
      before->take_from(index, storage_key, state.counts);
      after.add_to(index, storage_key, state.counts);
    }
  }
  put_in_order(std::move(added), work, batch);
  return {};
}

}  // namespace

Result<DueEntries> read_due_entries(Engine& engine, const IndexedBuckets& buckets,
                                    const std::string& storage_key) {
  const auto bucket = storage_key.empty() ? buckets.end() : buckets.find(bucket_in(storage_key));
  if (bucket == buckets.end()) return DueEntries();
  std::string record;
  const Result<Lookup> found = engine.get_in_passing(Family::kData, storage_key, record);
  if (!found.ok()) return found.status();
  return *found == Lookup::kFound ? DueEntries(bucket->second, storage_key, record) : DueEntries();
}

// The changes come last, because the corrections and the step go by the records before the batch.
Status complete_batch(Engine& engine, IndexBatch& work, Batch& batch) {
  const BuildStates before = work.states;
  if (Status status = correct_entries(engine, work, batch); !status.ok()) return status;
  const auto stepped = work.step ? work.buckets->find(work.step->bucket) : work.buckets->end();
  if (stepped != work.buckets->end())
    work.step_status = take_build_step(engine, *work.step, stepped->second, work.states, batch);
  if (Status status = apply_changes(engine, work, batch); !status.ok()) return status;
  for (const auto& [index, state] : work.states) {
    const bool must_write = state != before.at(index) || state.is_outdated || work.step;
    if (must_write)
      batch.put(Family::kMeta, build_state_key(index), encode_build_state(state, work.generation));
  }
  work.complete.set();
  return {};
}

}  // namespace ringkv
