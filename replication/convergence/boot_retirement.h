// Retires ended boots, so that one mark can stand for them all ("Retired boots" in
// docs/internals/versions.md).
//
// 1. Each member reports the ended boots that its floors name, or that its tombstones wait for.
// 2. The member with the lowest id appends them to the list as a batch, once all have closed the last one.
// 3. Each member closes the batch under the conditions of BootClosing: it adds the mark to the floors of the
//    partitions that it owns.
//
// A core: no I/O, no clock of its own. Loop thread.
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
#include "replication/convergence/sweeper.h"

namespace ringkv {

class BootRetirement {
 public:
  // The shares of a batch's boots are folded only after the next batch. So an empty one follows a larger one.
  static constexpr size_t kSmallBatchBootsMax = 8;

  using Blocking = std::map<Actor, Sweeper::Blocked>;

  // Both are borrowed.
  BootRetirement(ConvergenceEnvironment& environment, const BootClosing& closing)
      : environment_(environment), closing_(closing) {}

  // Call after the tick of BootClosing. `blocking` names the boots for whose dots records wait.
  void tick(Time now, const Blocking& blocking, const BootClosing::LastComplete& last_complete,
            MessageOutbox& outbox);
  void on(const BootsEnded& ended, Time now);
  void on_committed(BatchNumber batch);

  // These two are what the node reports to the others, and are on disk.
  Mark stored_head() const { return stored_.head; }
  bool has_closed_head() const {
    return stored_.is_closed && stored_.epoch == environment_.view.ring().epoch();
  }

  // A batch is due, and the ring lacks the feature retired-boots.
  bool needs_feature() const { return needs_feature_; }
  // The ended boots that this node still names one by one. It counts them about once a minute.
  size_t waiting_boots() const { return named_.size(); }
  // Returns the members that can't be reached, if boots are due to be retired.
  std::vector<NodeId> held_up_by() const;
  void add_to(Metrics& metrics) const;

 private:
  struct Progress {
    uint64_t epoch = 0;
    Mark head;
    bool is_closed = false;
    uint64_t mark_commits = 0;  // of the store, when the floors were looked at
  };

  void look_at_floors(MessageOutbox& outbox);
  void list_named_boots();
  void note_candidates(Time now, const Blocking& blocking);
  bool is_due() const;
  std::vector<Actor> proven_ended(const BootClosing::LastComplete& last_complete) const;
  void report_ended(Time now, const BootClosing::LastComplete& last_complete, MessageOutbox& outbox);
  void append(Time now, MessageOutbox& outbox);
  void close(Time now, const BootClosing::LastComplete& last_complete, MessageOutbox& outbox);
  std::vector<Partition> owned_partitions() const;
  bool has_ended(const Actor& boot) const;
  bool has_feature() const;
  NodeId appender() const;
  const RetiredBoots& retired() const { return environment_.store.retired(); }

  ConvergenceEnvironment& environment_;
  const BootClosing& closing_;
  Time tick_at_{};

  Progress staged_;
  BatchNumber staged_in_ = 0;
  Progress stored_;

  uint64_t boots_digest_ = 0;  // for which `named_` was listed
  Time list_at_{};
  std::set<Actor> named_;  // ended, and named by floors
  bool is_blocked_ = false;
  std::map<Actor, Time> seen_at_;  // of those, and of the ended boots that records wait for
  std::optional<Time> report_at_;
  bool needs_feature_ = false;

  std::set<Actor> reported_;  // to this node, for the next batch
  std::optional<Time> append_at_;

  struct Agreement {
    uint64_t boots_digest = 0;
    Mark head;
    Time since;
  };
  std::optional<Agreement> agreement_;  // All members have reported this list.
};

}  // namespace ringkv
