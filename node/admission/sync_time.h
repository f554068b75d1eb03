// Estimates how long a sync of this node's disk takes, as the shortest of the last 32 to 64 synced commits.
// A mean would grow with the batches, and so with the load that the estimate is meant to limit.
//
// This class is pure.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/time.h"

namespace ringkv {

class SyncTime {
 public:
  void add(Duration commit) {
    if (commits_++ % kCommitsOfRound == 0) {
      earlier_ = commits_ == 1 ? commit : latest_;
      latest_ = commit;
    }
    latest_ = std::min(latest_, commit);
  }

  // It is zero before the first sync.
  Duration get() const { return std::min(earlier_, latest_); }

 private:
  static constexpr uint64_t kCommitsOfRound = 32;

  uint64_t commits_ = 0;
  Duration earlier_{};  // the shortest commit of the last round
  Duration latest_{};   // and of this one
};

}  // namespace ringkv
