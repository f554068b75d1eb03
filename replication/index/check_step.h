// One step of the check of the indexes. It runs on a worker, only reads, and reads a bounded amount.
#pragma once

#include <string>
#include <vector>

#include "replication/index/check_state.h"
#include "replication/index/entry_writes.h"
#include "replication/protocol/disk_work.h"

namespace ringkv {

// A step ends before it has seen so many records of indexed buckets.
inline constexpr size_t kRecordsOfCheckStep = 1024;

struct CheckFindings {
  std::vector<IndexSuspect> suspects;
  std::string next;  // The walk goes on at this key. It is empty at the end.
  DiskWork work;
};

// Goes on with the state's walk. A walk of the records reads only `ranges`.
Status run_check_step(Engine& engine, const IndexedBuckets& buckets, const CheckState& state,
                      const TokenRanges& ranges, CheckFindings& findings);

}  // namespace ringkv
