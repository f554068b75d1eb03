// Lets go of what needn't be remembered any more: a tombstone, an expired value or a bare context whose whole
// context lies under this node's own floor (docs/internals/versions.md). It asks nobody. A delete marker or
// an expired value of a consistent bucket must first be retired by its proposer.
//
// It walks the index of transient records, a step at a time, whenever floors have been raised or values have
// expired. A turn reads only the partitions that have work, and there only the records that are due. Each
// record goes through its key's latch at the replica, and the next step waits for those of the one before.
// The sweeper remembers what is blocked, for `stats` and for the closing of ended boots.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/statistics/metrics.h"
#include "replication/convergence/convergence_environment.h"
#include "replication/convergence/erasure_counts.h"

namespace ringkv {

class Sweeper {
 public:
  explicit Sweeper(ConvergenceEnvironment& environment) : environment_(environment) {}

  // A majority of the members' clocks confirms the time: what has expired may go (after the skew bound).
  void set_time_trusted(bool trusted) { time_trusted_ = trusted; }
  // Every member has said in this epoch that it holds no former partition. Markers may be retired only then.
  void set_handed_over(bool handed_over) { is_handed_over_ = handed_over; }

  void tick(Moment moment, MessageOutbox& outbox);
  bool is_idle() const { return !under_way_ && purges_.empty(); }
  bool on(TransientRead& read, Moment moment, MessageOutbox& outbox);  // false: another's
  // Goes once around now; answers with what went and what is blocked by whom.
  void on(const Arrival& arrival, const ClientPurge& purge, MessageOutbox& outbox);

  // As of the last turn: lives whose dots no floor here reaches, and how many records wait for each.
  struct Blocked {
    uint64_t records = 0;
    HybridTime oldest = 0;  // the oldest of them
  };
  const std::map<Actor, Blocked>& blocked() const { return last_.blocked_by; }
  void add_to(Metrics& metrics,
              WallMicros wall_now) const;  // transient.records, .blocked, .blocked_by…
  void fail_all(const Status& why, MessageOutbox& outbox);

 private:
  struct Purge {
    Requester requester;
    Time deadline;
    uint64_t turn = 0;  // its answer comes when this turn has ended
  };

  struct Erasure {
    Place place;
    std::vector<Dot> dots;  // that it had
    bool expired = false;
    Time asked_at;
    bool is_in_group = false;
    bool is_retirement = false;
  };

  uint64_t expired_until_ms(Moment moment) const;
  Duration rest() const;
  void begin_turn(Moment moment, MessageOutbox& outbox);
  void read_on(Moment moment, MessageOutbox& outbox);
  void look_at(const TransientSlice::Entry& entry, Moment moment, MessageOutbox& outbox);
  void keep_due(Partition partition) { environment_.store.due_times().note({partition}); }
  void ask_to_retire(RegisterName name, const RecordHead& head, Time now, MessageOutbox& outbox);
  void ask_to_mark(RegisterName name, const RecordHead& head, Time now, MessageOutbox& outbox);
  bool is_blocked(Partition partition, const RecordHead& head);
  void settle_erasures(Time now);
  void end_turn(Time now);
  void reclaim_if_due(Time now, MessageOutbox& outbox);
  void answer_purges(const Status& status, MessageOutbox& outbox);
  std::string blocked_text(const Actor& actor, const Blocked& blocked) const;

  ConvergenceEnvironment& environment_;
  bool time_trusted_ = false;
  bool is_handed_over_ = false;
  bool due_ = true;
  Time next_turn_at_{};
  bool under_way_ = false;
  uint64_t turn_ = 0;
  uint64_t ticket_ = 0;                // of the read under way; 0: none
  BatchNumber read_after_ = 0;         // the last commit before that read
  std::vector<Partition> partitions_;  // that this turn reads
  std::string position_;
  bool at_end_ = false;
  std::vector<Erasure> erasures_;  // of the last step, not through yet
  ErasureCounts erased_in_groups_;
  Time next_reclaim_at_{};

  // Of the turn under way, and of the one before.
  struct Found {
    uint64_t records = 0;  // that were read
    uint64_t record_bytes = 0;
    uint64_t not_due = 0;  // entries whose records were not read
    uint64_t skipped = 0;  // entries in the partitions that were not read
    uint64_t blocked = 0;
    uint64_t erased = 0;
    std::map<Actor, Blocked> blocked_by;
    std::map<NodeId, std::map<Partition, VersionVector>> unvouched;
  };
  Found found_;
  Found last_;
  std::vector<Purge> purges_;
};

}  // namespace ringkv
