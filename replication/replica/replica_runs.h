// Takes the three kinds of run that reach a replica (docs/internals/runs.md): the slices of a transfer, the
// imports that this node stamps, and the copies of imports that another owner has stamped.
//
// The changes of a run share one read and one answer. Otherwise the replica treats them like single changes.
//
// It is part of a core, so it does no I/O. All calls happen on the loop thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "replication/protocol/core.h"
#include "replication/replica/open_runs.h"
#include "replication/replica/replica_change.h"
#include "replication/replica/run_read.h"
#include "replication/replica/wholeness.h"
#include "storage/record_store.h"

namespace ringkv {

// ReplicaRuns calls the replica through this interface. The replica orders and applies each key's changes.
class KeyChanges {
 public:
  virtual Status check_owned(const Place& place, std::string_view key) const = 0;
  virtual Status check_room_for(size_t record_bytes) const = 0;
  // Reads the outline of the arriving record. If it returns an error, the merge must be refused with that.
  virtual Status check_arriving(ReplicaMerge& merge) const = 0;
  virtual Status not_whole() const = 0;
  virtual size_t latched_keys() const = 0;
  virtual bool is_latched(const KeyIdentity& key) const = 0;

  virtual void take(ReplicaChange&& change, Time now, WallMicros wall_now, MessageOutbox& outbox) = 0;
  // The key has neither a record nor an earlier change.
  virtual void take_first(ReplicaChange&& change, Moment moment, MessageOutbox& outbox) = 0;
  // The change waits until run_latch() is called for its key.
  virtual void latch(ReplicaChange&& change) = 0;
  // `bytes` is the key's record, which is empty if the key is absent. It is nullptr if it was not read.
  virtual void run_latch(const KeyIdentity& key, const StoredRecord* stored, Time now, WallMicros wall_now,
                         MessageOutbox& outbox) = 0;
  virtual void refuse_change(const ReplicaChange& change, const Status& status, MessageOutbox& outbox) = 0;
  // Sends the message once all that is staged now has been written.
  virtual void answer_after_staged(NodeId to, Message message, MessageOutbox& outbox) = 0;

 protected:
  ~KeyChanges() = default;
};

// These count the keys that came in a StampRun or a RunPut.
struct RunStatistics {
  uint64_t keys = 0;
  // The next three say how the present record of each key was found.
  uint64_t behind_change = 0;  // The key was latched or pending.
  uint64_t in_empty_leaf = 0;
  uint64_t for_job = 0;
};

class ReplicaRuns {
 public:
  // The references are borrowed, and outlive this object.
  struct Parts {
    NodeId self;
    Placement placement;
    size_t waiting_keys_max = 0;  // A run of imports gets OVERLOADED while so many keys wait for the disk.
    RecordStore& store;
    const Wholeness& wholeness;
    KeyChanges& keys;
    RunStatistics& statistics;
  };

  explicit ReplicaRuns(const Parts& parts) : parts_(parts) {}

  void on(TransferPut slice, Moment moment, MessageOutbox& outbox);
  void on(StampRun&& run, Moment moment, MessageOutbox& outbox);
  void on(NodeId from, const RunPut& put, Moment moment, MessageOutbox& outbox);
  // This is as in OwnReplica.
  Status check_stamps(Partition partition) const;

  // The replica makes the next three calls for the changes that have a ticket.
  void before_merge(const ReplicaMerge& merge, const RecordHead& newest);
  void on_stamped(const StampPut& put, std::string_view record);
  void end_change(uint64_t ticket, Status status, MessageOutbox& outbox);

  bool empty() const { return open_.empty(); }

 private:
  Status check_room() const;
  void merge(uint64_t ticket, RunRead& read, ReplicaPut&& put, Moment moment, MessageOutbox& outbox);
  void take(uint64_t ticket, RunRead& read, ReplicaChange&& change, Moment moment, MessageOutbox& outbox);
  void start_read(RunRead&& gathered, Time deadline, MessageOutbox& outbox);
  Status check_replaces_all(const ReplicaMerge& merge, const RecordHead& newest) const;
  void answer_stamps(OpenRun run, MessageOutbox& outbox);

  const Parts parts_;
  OpenRuns open_;
};

}  // namespace ringkv
