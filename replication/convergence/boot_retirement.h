// Retires ended boots, so that one mark can stand for them all ("Retired boots" in
// docs/internals/versions.md).
//
// 1. Each member reports the ended boots that its floors name, or that its tombstones wait for.
// 2. The member with the lowest id appends them to the list as a batch, once all have closed the last one.
// 3. Each member closes the batch under the conditions of BootClosing: it adds the mark to the floors of the
//    partitions that it owns.
//
// This class is a core, so it does no I/O and reads no clock. All calls happen on the loop thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "base/statistics/metrics.h"
#include "replication/convergence/boot_closing.h"
#include "replication/convergence/convergence_environment.h"
#include "replication/convergence/waiting_records.h"

namespace ringkv {

class BootRetirement {
 public:
  // The shares of a batch's boots are folded only after the next batch. A batch with more boots than this is
  // therefore always followed by another batch, which may be empty.
  static constexpr size_t kSmallBatchBootsMax = 8;

  using Blocking = WaitingRecords::BlockedBy;

  // Both arguments must outlive this object.
  BootRetirement(ConvergenceEnvironment& environment, const BootClosing& closing)
      : environment_(environment), closing_(closing) {}

  // Call after the tick of BootClosing. `blocking` names the boots whose dots keep the sweeper from erasing
  // records.
  void tick(Time now, const Blocking& blocking, const BootClosing::LastComplete& last_complete,
            MessageOutbox& outbox);
  // Takes all three steps at once, if a batch is due. Call it only at the start of a sole member that has no
  // peer address.
  void retire_alone(MessageOutbox& outbox);
  void on(const BootsEnded& ended, Time now);
  void on_committed(BatchNumber batch);

  // The next two functions return the state that the node reports to other members. That state is on disk.
  Mark stored_head() const { return stored_.head; }
  bool has_closed_head() const {
    return stored_.is_closed && stored_.epoch == environment_.view.ring().epoch();
  }

  // Returns the number of ended boots that this node's floors still list individually. The node counts them
  // about once a minute.
  size_t waiting_boots() const { return named_.size(); }
  // Returns the members that can't be reached, if boots are due to be retired.
  std::vector<NodeId> held_up_by() const;
  void add_to(Metrics& metrics) const;

 private:
  struct Progress {
    uint64_t epoch = 0;
    Mark head;
    bool is_closed = false;
    uint64_t mark_commits = 0;  // the store's count when the floors were last checked
  };

  void look_at_floors(MessageOutbox& outbox);
  void list_named_boots();
  void note_candidates(Time now, const Blocking& blocking);
  bool is_due() const;
  std::vector<Actor> proven_ended(const BootClosing::LastComplete& last_complete) const;
  void report_ended(Time now, const BootClosing::LastComplete& last_complete, MessageOutbox& outbox);
  void append(Time now, MessageOutbox& outbox);
  void close(Time now, const BootClosing::LastComplete& last_complete, MessageOutbox& outbox);
  void add_mark_to_floors(const Mark& mark, MessageOutbox& outbox);
  std::vector<Partition> owned_partitions() const;
  bool has_ended(const Actor& boot) const;
  NodeId appender() const;
  const RetiredBoots& retired() const { return environment_.store.retired(); }

  ConvergenceEnvironment& environment_;
  const BootClosing& closing_;
  Time tick_at_{};

  Progress staged_;
  BatchNumber staged_in_ = 0;
  Progress stored_;

  uint64_t boots_digest_ = 0;  // the digest of the members' boots when `named_` was built
  Time list_at_{};
  std::set<Actor> named_;  // the ended boots that floors list
  bool is_blocked_ = false;
  // When this node first saw each ended boot that is in `named_` or that blocks the sweeper.
  std::map<Actor, Time> seen_at_;
  std::optional<Time> report_at_;

  std::set<Actor> reported_;  // the boots reported to this node for the next batch
  std::optional<Time> append_at_;

  struct Agreement {
    uint64_t boots_digest = 0;
    Mark head;
    Time since;
  };
  std::optional<Agreement> agreement_;  // set once all members have reported the same list
};

}  // namespace ringkv
