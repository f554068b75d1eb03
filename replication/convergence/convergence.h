// How copies of one node converge with those of others: hints kept and delivered, rounds pulled and served,
// tombstones and expired values let go, ended lives closed. Hands each message to whom it
// concerns, as Coordinator does for clients' requests.
//
// A core: no I/O, no clock of its own. Loop thread.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "base/ring/cluster_view.h"
#include "base/statistics/metrics.h"
#include "replication/convergence/boot_closing.h"
#include "replication/convergence/boot_retirement.h"
#include "replication/convergence/bucket_eraser.h"
#include "replication/convergence/catch_up.h"
#include "replication/convergence/convergence_environment.h"
#include "replication/convergence/former_ranges.h"
#include "replication/convergence/hint_delivery.h"
#include "replication/convergence/hint_keeper.h"
#include "replication/convergence/hint_pacer.h"
#include "replication/convergence/round_source.h"
#include "replication/convergence/rounds.h"
#include "replication/convergence/sweeper.h"
#include "replication/protocol/core.h"

namespace ringkv {

class Convergence final : public ProtocolCore {
 public:
  // `buckets_erased` is the stored value of kBucketsErasedKey.
  Convergence(const ConvergenceSettings& settings, const Ring& ring, RecordStore& store, HintStore& hints,
              Wholeness& wholeness, std::string_view buckets_erased = {});

  void set_ring(const Ring& ring, Moment moment, MessageOutbox& outbox) override;
  // Nodes that can be reached again are sent their hints, and pulled from, at once.
  void set_view(const ClusterView& view, Moment moment, MessageOutbox& outbox) override;
  void on_link_restored(NodeId node, Moment moment, MessageOutbox& outbox) override;
  // Another life of the node: what was under way with the one before is void.
  void on_boot(NodeId node, Moment moment, MessageOutbox& outbox) override;
  // What gossip knows for the closing of ended lives.
  void set_boots(BootClosing::Boots boots, Moment moment, MessageOutbox& outbox);
  // This directory is an older copy of itself: nothing that was pulled counts.
  void lose_all(MessageOutbox& outbox);
  void set_time_trusted(bool trusted) { sweeper_.set_time_trusted(trusted); }
  void pace_transfers(const TransferPace::Second& second) { environment_.pace.on_second(second); }

  void refuse_puts(std::string reason) { environment_.puts_refused = std::move(reason); }
  void take_puts() { environment_.puts_refused.clear(); }

  void on(const Arrival& arrival, const ClientRepair& repair, MessageOutbox& outbox);
  void on(const Arrival& arrival, const ClientPurge& purge, MessageOutbox& outbox);
  void on(const Arrival& arrival, const ClientHints& hints, MessageOutbox& outbox);
  void on(const Arrival& arrival, const ClientLag& lag, MessageOutbox& outbox);
  void on(const Arrival& arrival, const ClientTransfers& transfers, MessageOutbox& outbox);

  // Call this for each hint that another node delivers.
  void pace_hint(NodeId from, const ReplicaPut& hint, Time now);
  void on(NodeId from, HintPut put, Moment moment, MessageOutbox& outbox);
  void on(NodeId from, HintCovered covered, Moment moment, MessageOutbox& outbox);
  void on(const ReplicaPutAck& ack, Moment moment, MessageOutbox& outbox);
  void on(NodeId from, const RoundCompare& compare, Moment moment, MessageOutbox& outbox);
  void on(NodeId from, const RoundOpen& open, Moment moment, MessageOutbox& outbox);
  void on(NodeId from, RoundWalk walk, Moment moment, MessageOutbox& outbox);
  void on(NodeId from, RoundDigests digests, Moment moment, MessageOutbox& outbox);
  void on(NodeId from, RoundLeaves leaves, Moment moment, MessageOutbox& outbox);
  void on(NodeId from, RoundSlice slice, Moment moment, MessageOutbox& outbox);
  void on(NodeId from, RangesOffered offered, Moment moment, MessageOutbox& outbox);
  void on(NodeId from, const RangesTaken& taken, Moment moment, MessageOutbox& outbox);
  void on(NodeId from, const BootsEnded& ended, Moment moment, MessageOutbox& outbox);
  void on(RangeRead read, Moment moment, MessageOutbox& outbox);
  void on(HintRead read, Moment moment, MessageOutbox& outbox);
  void on(HintsRead read, Moment moment, MessageOutbox& outbox);
  void on(TransientRead read, Moment moment, MessageOutbox& outbox);

  void on_committed(BatchNumber batch, Moment moment, MessageOutbox& outbox);
  void tick(Moment moment, MessageOutbox& outbox) override;
  // Before this time, tick() has only periodic work.
  Time tick_due_at() const override;
  void fail_all(const Status& why, Time, MessageOutbox& outbox) override;

  const ConvergenceStatistics& statistics() const { return environment_.statistics; }
  void add_to(Metrics& metrics, Time now, WallMicros wall_now) const;
  uint64_t lag_ms(Time now) const { return environment_.missing.lag(now) / std::chrono::milliseconds(1); }
  const MissingWrites& missing_writes() const { return environment_.missing; }
  uint64_t boots_without_hints() const { return closing_.boots_without_hints(); }
  // The epoch of a begun change for which all that this node is to own is here, and on disk; 0: none.
  uint64_t ready_epoch() const { return ready_.on_disk ? ready_.epoch : 0; }
  void retire_boots_alone(MessageOutbox& outbox) { retirement_.retire_alone(outbox); }
  const BootRetirement& retirement() const { return retirement_; }
  bool awaits_new_epoch() const { return environment_.awaits_new_epoch(); }
  const FormerRanges& former() const { return former_; }
  const Takeover& takeover() const { return environment_.takeover; }
  size_t taken_over() const { return environment_.takeover.ready(environment_.view, environment_.wholeness); }
  const TransferPace& pace() const { return environment_.pace; }
  HintPacer& hint_pacer() { return hint_pacer_; }
  ConvergenceEnvironment& environment() { return environment_; }
  Task& eraser() { return eraser_; }
  CatchUp& catch_up() { return catch_up_; }
  const HintKeeper& hint_keeper() const { return keeper_; }

 private:
  struct Ready {
    uint64_t epoch = 0;
    BatchNumber batch = 0;
    bool on_disk = false;
  };

  void record_wholeness(MessageOutbox& outbox);
  void look_ready(Time now, MessageOutbox& outbox);

  ConvergenceEnvironment environment_;
  HintKeeper keeper_;
  HintDelivery delivery_;
  HintPacer hint_pacer_{environment_.pace};
  RoundSource source_;
  Rounds rounds_;
  CatchUp catch_up_{environment_, rounds_};
  Sweeper sweeper_;
  BootClosing closing_;
  BootRetirement retirement_{environment_, closing_};
  FormerRanges former_;
  BucketEraser eraser_;
  Ready ready_;
  Time ready_looked_at_{};
};

}  // namespace ringkv
