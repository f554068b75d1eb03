// Saves rows of the bucket map while the store runs, so that a start after a crash reads fewer records
// (docs/internals/storage.md#saving-and-building).
//
// Saved rows count only until their partition changes. So this task saves a partition when it has been built,
// and after that only when it has stopped changing.
//
// All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <utility>
#include <vector>

#include "replication/protocol/task.h"
#include "storage/record_store.h"

namespace ringkv {

class MapSaver final : public Task {
 public:
  // A partition is quiet if it has the same hash at two looks.
  static constexpr Duration kLookPause = std::chrono::seconds(30);
  // Quiet partitions wait until all earlier saves are paid for at this rate.
  static constexpr uint64_t kBytesPerSecond = 8 << 10;
  // A step ends with the partition that reaches this size. The next one waits for its commit.
  static constexpr size_t kStepBytes = size_t{256} << 10;

  // Nothing is staged while `may_write` returns false.
  MapSaver(RecordStore& store, std::function<bool()> may_write)
      : store_(store), may_write_(std::move(may_write)), hashes_(store.leaves().partitions()) {}

  void on_built(Partition partition) { to_save_.insert(partition); }

  Urgency urgency() const override { return Urgency::kNeeded; }
  Time step_due_at() const override;
  void step(Moment moment, MessageOutbox& outbox) override;
  std::vector<TaskProgress> describe() const override { return {}; }

 private:
  void look_for_quiet_partitions(Time now);
  // Returns the bytes that it has staged.
  size_t save(Partition partition);

  RecordStore& store_;
  const std::function<bool()> may_write_;
  std::vector<uint64_t> hashes_;  // half of each partition's hash at the last look
  std::set<Partition> to_save_;
  BatchNumber last_batch_ = 0;  // that has saved rows
  Time looks_at_ = Time::min();
  Time paid_at_ = Time::min();
};

}  // namespace ringkv
