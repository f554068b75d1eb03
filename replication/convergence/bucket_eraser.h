// Erases the records of dropped buckets from this node's store.
//
// A bucket's keys are spread over all partitions, so after each drop the eraser visits every partition once.
// It reads only where the bucket map has records of dropped buckets. Nobody reads those records meanwhile,
// and the replica stores no new ones. The position is saved, so that the walk resumes after a restart.
//
// The eraser also takes the dropped records that anti-entropy reads here, even during a pause. Those differ
// between the owners, so each later round would read them again.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/statistics/metrics.h"
#include "replication/convergence/convergence_environment.h"
#include "replication/protocol/task.h"

namespace ringkv {

// In Family::kMeta: "EPOCH PARTITION", both decimal. No partition below that one holds records of the buckets
// that were dropped up to that epoch. If the record is missing, the walk starts at the first partition.
inline constexpr std::string_view kBucketsErasedKey = "buckets-erased";

class BucketEraser final : public Task {
 public:
  // `saved` is the value of kBucketsErasedKey.
  BucketEraser(ConvergenceEnvironment& environment, std::string_view saved);

  // Call after the replica and the environment have the new ring.
  void on_ring();

  Urgency urgency() const override;
  Time step_due_at() const override;
  void step(Moment moment, MessageOutbox& outbox) override;
  std::vector<TaskProgress> describe() const override;

  // Call this with each slice that is read for a round, before the round takes it.
  void erase_dropped_in(const RangeSlice& slice, MessageOutbox& outbox);
  bool is_reading(uint64_t ticket) const { return walk_ && walk_->ticket == ticket; }

  void on(const RangeRead& read, Moment moment, MessageOutbox& outbox);
  // Returns false if the answer is not for the eraser.
  bool on(const ReplicaPutAck& ack, Time now);

  void add_to(Metrics& metrics) const;

 private:
  // The walk over one partition. It waits for its turn, for a read or for erasures.
  struct Walk {
    Partition partition = 0;
    std::string after = {};
    uint64_t ticket = 0;
    BatchNumber read_after = 0;  // the last commit before that read
    std::set<RequestNumber> erasures = {};
    bool at_end = false;
  };

  void start_at(Partition first);
  bool owns(Partition partition) const;
  void begin_next_walk(Time now, MessageOutbox& outbox);
  std::vector<std::string> dropped_buckets() const;
  TokenRanges ranges_in(Partition partition, const std::vector<std::string>& buckets, std::string_view after);
  void read_on(MessageOutbox& outbox);
  std::optional<Place> place_if_dropped(std::string_view storage_key) const;
  void erase(Place place, const std::string& storage_key, std::set<RequestNumber>& erasures,
             MessageOutbox& outbox);
  void end_walk_if_done();
  uint64_t owned_left() const;
  void retry_later(Time now);
  void save_position(MessageOutbox& outbox);

  ConvergenceEnvironment& environment_;

  uint64_t drop_epoch_ = 0;  // the epoch of the drop that the walk is for
  std::set<Partition> left_;
  Partition saved_ = 0;
  BatchNumber starts_after_ = 0;  // the last batch that may hold records of a dropped bucket
  std::optional<Walk> walk_;
  Time rests_until_{};
  std::set<RequestNumber> erasures_for_rounds_;

  uint64_t erased_ = 0;  // records erased since that drop, in this boot
};

}  // namespace ringkv
