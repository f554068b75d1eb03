// Finds the name of the node's fullest group, for the log and for the health check. The store counts only by
// Merkle leaf, so this class reads the leaf once an hour.
//
// All calls happen on the loop thread.
#pragma once

#include <chrono>

#include "base/environment/log.h"
#include "base/time.h"
#include "node/data_plane/engine_jobs.h"
#include "replication/convergence/fullest_group.h"

namespace ringkv {

class GroupNames {
 public:
  static constexpr std::chrono::seconds kInterval{5};
  static constexpr std::chrono::hours kKeptFor{1};

  GroupNames(Log& log, const RecordStore& store, const LeafLimits& limits)
      : log_(log), store_(store), limits_(limits) {}

  void on_tick(const RingView& view, EngineJobs& jobs, Time now);
  const GroupsByLeaf& known() const { return known_; }

 private:
  Log& log_;
  const RecordStore& store_;
  const LeafLimits limits_;

  Time due_at_ = Time::min();
  Time forget_at_ = Time::min();
  GroupsByLeaf known_;  // A name is empty while its leaf is read, and if none was found.
};

}  // namespace ringkv
