// Adds the changes of index entries and of their counts to a batch. This runs on the commit thread, where no
// other write can come between its reads and the batch. Nothing else decides an entry.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "replication/index/build_step.h"
#include "replication/index/entries.h"
#include "replication/index/entry_sums.h"
#include "storage/commit_signal.h"
#include "storage/record_store.h"

namespace ringkv {

// A worker has seen an entry that seems to be missing or stray. A write may have explained that since.
struct IndexSuspect {
  std::string storage_key;  // It is empty if the entry belongs to no index.
  std::string entry;
};

// The work of one batch. The loop fills it in, and reads it again after the commit.
struct IndexBatch {
  std::shared_ptr<const IndexedBuckets> buckets;
  std::vector<IndexSuspect> suspects = {};
  ListedChanges changes = {};
  std::optional<BuildStep> step = {};
  BuildStates states = {};  // It has all indexes of the buckets of the changes and of the step.
  uint64_t generation = 0;
  bool lists_changed_entries = false;

  // The commit thread sets these, and updates `states`.
  uint64_t corrections = 0;                       // the suspects that were wrong
  std::vector<std::string> added = {};            // new entries, except those of builds
  std::vector<EntryChange> changed_entries = {};  // by writes
  Status step_status = {};
  // It is set before the batch is written. From then on, the loop may read `added`.
  CommitSignal complete = {};
};

Status complete_batch(Engine& engine, IndexBatch& work, Batch& batch);

// Reads the record. A worker may call this too.
Result<DueEntries> read_due_entries(Engine& engine, const IndexedBuckets& buckets,
                                    const std::string& storage_key);

}  // namespace ringkv
