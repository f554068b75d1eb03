// Watches the free space on a node's disk. The node refuses puts while the free space is below the reserve.
// This class also starts rewrites of the store, which free the space of deleted data. It does so at once on a
// full disk, and otherwise when enough space can be freed. Delivered hints get a rewrite of their own.
//
// All calls happen on the loop thread.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "base/environment/log.h"
#include "base/statistics/metrics.h"
#include "base/time.h"
#include "node/data_plane/life.h"
#include "node/garbage_trigger.h"
#include "node/overwrite_trigger.h"
#include "node/reclaim_trigger.h"

namespace ringkv {

class DiskSpaceWatch {
 public:
  struct Settings {
    std::string name;            // of the node, for messages
    uint64_t reserve_bytes = 0;  // 0: chosen by the size of the disk
    uint64_t write_buffer_bytes = 0;
    std::function<bool()> is_serving;
  };

  DiskSpaceWatch(Log& log, Settings settings) : log_(log), settings_(std::move(settings)) {}

  // This function starts no rewrite. If the other members refused this boot, the node would have to wait for
  // the rewrite before it could stop.
  void on_opened(Life& life, const Life::DiskSpace& space);
  // Call while the node serves. Measures the disk if that is due.
  void on_tick(Life& life, Time now);
  void on_failed(const Life& life, const Status& why);
  // Implements `kvctl fault disk-full`. The fault takes effect at once, and survives a reopening of the
  // store.
  void simulate_full(Life& life, bool full);

  void add_to(Metrics& metrics) const;

 private:
  uint64_t reserve_of(const Life::DiskSpace& space) const;
  void keep_reserve(Life& life, const Life::DiskSpace& space);
  bool has_much_garbage(const Life& life);
  bool has_many_overwrites(const Life& life, const Life::DiskSpace& space);
  void reclaim_if_due(Life& life, const Life::DiskSpace& space);
  void reclaim_hints_if_due(Life& life, const Life::DiskSpace& space);

  Log& log_;
  const Settings settings_;

  Time measured_at_{};
  bool measuring_ = false;
  uint64_t commits_seen_ = 0;  // when the disk was last measured
  Life::DiskSpace space_;      // as last measured
  bool simulates_full_ = false;
  ReclaimTrigger reclaim_trigger_;
  OverwriteTrigger overwrite_trigger_;
  std::optional<GarbageTrigger> garbage_trigger_;  // from the first boot on
  std::optional<GarbageTrigger> hint_garbage_trigger_;
  uint64_t reclaims_seen_ = 0;
};

}  // namespace ringkv
