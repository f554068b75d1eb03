// One step of the check of the indexes. It runs on a worker, only reads, and reads a bounded amount.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "replication/index/check_state.h"
#include "replication/index/entry_writes.h"

namespace ringkv {

struct CheckFindings {
  std::vector<IndexSuspect> suspects;
  std::map<uint64_t, IndexCounts> counts;  // by the id of the index
  std::string next;                        // The walk goes on at this key. It is empty at the end.
};

// Goes on with the state's walk.
Status run_check_step(Engine& engine, const IndexedBuckets& buckets, const CheckState& state,
                      CheckFindings& findings);

}  // namespace ringkv
