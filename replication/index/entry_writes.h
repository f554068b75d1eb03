// Adds the changes of index entries to a batch. This runs on the commit thread, where no other write can come
// between its reads and the batch. Nothing else decides an entry.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "replication/index/entries.h"
#include "storage/record_store.h"

namespace ringkv {

// A worker has seen an entry that seems to be missing or stray. A write may have explained that since.
struct IndexSuspect {
  std::string storage_key;  // It is empty if the entry belongs to no index.
  std::string entry;        // If it is empty, all entries of the record are written.
};

// Returns the number of suspect entries that were wrong.
Result<uint64_t> correct_entries(Engine& engine, const IndexedBuckets& buckets,
                                 const std::vector<IndexSuspect>& suspects, Batch& batch);

// Call this second, because the corrections go by the records before the batch.
Status renew_entries(Engine& engine, const IndexedBuckets& buckets, const ListedChanges& changes,
                     Batch& batch);

// The entries that a record should have.
struct DueEntries {
  IndexEntries entries;
  size_t record_bytes = 0;
};
// Reads the record. A worker may call this too.
Result<DueEntries> read_due_entries(Engine& engine, const IndexedBuckets& buckets,
                                    const std::string& storage_key);

}  // namespace ringkv
