// Builds the partitions that the bucket map lacks, in the background
// (docs/internals/storage.md#the-bucket-map). After each step it rests for as long as the step took.
//
// All calls happen on the loop thread.
#pragma once

#include <memory>

#include "base/statistics/metrics.h"
#include "replication/protocol/core.h"
#include "storage/buckets/map_build.h"
#include "storage/record_store.h"

namespace ringkv {

class MapBuilder final : public ProtocolCore {
 public:
  // The engine must stay open until release_pin() is called or this object is gone.
  MapBuilder(NodeId self, Engine& engine, RecordStore& store) : self_(self), engine_(engine), store_(store) {}

  void tick(Moment moment, MessageOutbox& outbox) override;
  Time tick_due_at() const override;
  // A busy store is between two batches only at this moment.
  void on_committed(Moment moment, MessageOutbox& outbox) { tick(moment, outbox); }

  // No further step begins.
  void stop() { is_stopped_ = true; }
  // No worker may be running.
  void release_pin() { build_.reset(); }

  void add_to(Metrics& metrics) const;

 private:
  bool has_work() const;
  void on_step(const Status& status, Time began_at, Time now, MessageOutbox& outbox);

  const NodeId self_;
  Engine& engine_;
  RecordStore& store_;
  std::unique_ptr<MapBuild> build_;  // It belongs to the worker during a step.
  bool is_stepping_ = false;
  bool is_stopped_ = false;
  Time rests_until_ = Time::min();
};

}  // namespace ringkv
