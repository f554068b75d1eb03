// One step of the walk that builds the indexes of a bucket and counts their keys. The commit thread takes the
// step, so no write can come between its reads and its entries.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/ring/ring_description.h"
#include "replication/index/build_state.h"
#include "replication/protocol/disk_work.h"
#include "storage/buckets/token_ranges.h"

namespace ringkv {

// A step also ends after about 512 KiB of any bucket's records. Other writes wait meanwhile.
inline constexpr size_t kRecordsOfBuildStep = 256;

struct BuildStep {
  struct Index {
    uint64_t id = 0;
    bool needs_entries = false;  // Otherwise the index is built, and the step only counts.
  };

  std::string bucket;  // its stored name
  std::string from;    // All of the indexes have this position.
  std::vector<Index> indexes = {};
  TokenRanges ranges = {};
};

// Reads the step's records, and keeps nothing. A worker calls this.
Result<DiskWork> read_ahead(Engine& engine, const BuildStep& step);

// Adds the entries to the batch, and advances the states. A failure leaves the states as they were.
Status take_build_step(Engine& engine, const BuildStep& step, const BucketDescription& bucket,
                       BuildStates& states, Batch& batch);

}  // namespace ringkv
