// Builds the partitions that the bucket map lacks, in the background
// (docs/internals/storage.md#the-bucket-map).
//
// All calls happen on the loop thread.
#pragma once

#include <memory>
#include <vector>

#include "base/statistics/metrics.h"
#include "node/data_plane/map_saver.h"
#include "replication/protocol/task.h"
#include "storage/buckets/map_build.h"
#include "storage/record_store.h"

namespace ringkv {

class MapBuilder final : public Task {
 public:
  // The engine must stay open until release_pin() is called or this object is gone.
  MapBuilder(NodeId self, Engine& engine, RecordStore& store, MapSaver& saver)
      : self_(self), engine_(engine), store_(store), saver_(saver) {}

  // The limits of buckets depend on the map.
  Urgency urgency() const override { return Urgency::kNeeded; }
  Time step_due_at() const override;
  void step(Moment moment, MessageOutbox& outbox) override;
  std::vector<TaskProgress> describe() const override;

  // No worker may be running.
  void release_pin() { build_.reset(); }

  void add_to(Metrics& metrics) const;

 private:
  bool has_work() const { return build_ != nullptr || store_.bucket_map().wants_build(); }
  void on_step(const Status& status, Time now, MessageOutbox& outbox);

  const NodeId self_;
  Engine& engine_;
  RecordStore& store_;
  MapSaver& saver_;
  std::unique_ptr<MapBuild> build_;  // It belongs to the worker during a step.
  bool is_stepping_ = false;
  Time rests_until_ = Time::min();
};

}  // namespace ringkv
