// One step of the check of the indexes. It runs on a worker, only reads, and reads a bounded amount.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "replication/index/check_state.h"
#include "replication/index/entry_sums.h"
#include "replication/index/entry_writes.h"
#include "replication/protocol/disk_work.h"

namespace ringkv {

// A step ends before it has seen so many records of indexed buckets.
inline constexpr size_t kRecordsOfCheckStep = 1024;

struct CheckStep {
  CheckWalk walk = CheckWalk::kNone;
  std::string from = {};
  bool is_summing = false;  // The step only hashes the entries, and looks nothing up.
  // A walk of the records reads only these ranges. A walk of the entries looks up only the records in them.
  TokenRanges ranges = {};
  std::set<uint64_t> ready = {};  // Only these indexes can lack an entry.
};

struct CheckFindings {
  TokenSums sums;
  std::vector<IndexSuspect> suspects;
  std::string next;  // The walk goes on at this key. It is empty at the end.
  DiskWork work;
};

Status run_check_step(Engine& engine, const IndexedBuckets& buckets, const CheckStep& step,
                      CheckFindings& findings);

}  // namespace ringkv
