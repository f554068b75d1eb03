#include "replication/convergence/convergence.h"

#include "base/ring/unmoved_rings.h"

#include <algorithm>
#include <utility>

namespace ringkv {
namespace {

constexpr Duration kReadyPause = std::chrono::milliseconds(100);  // a look at all that is taken over

}  // namespace

Convergence::Convergence(const ConvergenceSettings& settings, const Ring& ring, RecordStore& store,
                         HintStore& hints, Wholeness& wholeness, std::string_view buckets_erased)
    : environment_(settings, ring, store, hints, wholeness),
      keeper_(environment_),
      delivery_(environment_),
      source_(environment_),
      rounds_(environment_),
      sweeper_(environment_),
      closing_(environment_),
      former_(environment_),
      eraser_(environment_, buckets_erased) {
  wholeness.forget_foreign(ring, settings.self);
  if (wholeness.incomplete() == 0) environment_.may_have_lost_votes = false;
  environment_.takeover.set_ring(ring, settings.self);
  for (const Partition partition : environment_.takeover.orphaned(ring)) wholeness.make_whole(partition);
  former_.set_ring({});
}

// What it comes to own isn't whole, whatever is there of an earlier ownership; and that is on disk with the
// ring.
void Convergence::set_ring(const Ring& ring, Moment moment, MessageOutbox& outbox) {
  const NodeId self = environment_.view.self();
  const Ring& before = environment_.view.ring();
  const bool was_new = !before.description().open && environment_.wholeness.incomplete() == 0;
  environment_.wholeness.forget_foreign(ring, self);
  for (Partition partition = 0; partition < ring.partitions() && ring.description().open; ++partition) {
    if (!ring.is_owner(self, partition) || before.is_owner(self, partition)) continue;
    // Given to it before the ring opened, and nobody else could take a write: no round would ever come.
    const bool is_empty =
        was_new && !ring.description().change && ring.preference_list(partition).size() == 1;
    if (!is_empty) environment_.wholeness.lose(partition);
  }
  const bool keeps_work = moves_nothing(before.description(), ring.description());
  if (!keeps_work) environment_.takeover.set_ring(ring, self);
  // It may have been no owner by a ring in between.
  for (const Partition partition : environment_.takeover.gained()) {
    if (before.is_present_owner(self, partition)) environment_.wholeness.lose(partition);
  }
  for (const Partition partition : environment_.takeover.orphaned(ring))
    environment_.wholeness.make_whole(partition);
  environment_.view.set_ring(ring);
  if (ring.description().renewed_by == environment_.settings.boot) environment_.has_renewed_ring = true;
  // A source's promises count only if it was read since the last ring that has moved or renewed something.
  if (ring.description().has_consistent_bucket() && !keeps_work) environment_.wholeness.forget_rounds();
  sweeper_.on_ring();
  environment_.unvouched.clear();
  if (!keeps_work) environment_.refill.begin_again();
  environment_.missing.set_ring(ring, self);
  if (!keeps_work) ready_ = {};
  rounds_.set_ring(moment, outbox);
  former_.set_ring(moment);
  eraser_.on_ring();
  record_wholeness(outbox);
}

void Convergence::lose_all(MessageOutbox& outbox) {
  environment_.wholeness.lose_all();
  environment_.wholeness.forget_foreign(environment_.view.ring(), environment_.view.self());
  environment_.takeover.begin_again();
  environment_.refill.begin_again();
  environment_.may_have_lost_votes = true;
  ready_ = {};
  rounds_.make_void(unavailable("this node has lost data"));
  catch_up_.on_data_lost();
  record_wholeness(outbox);
}

void Convergence::record_wholeness(MessageOutbox& outbox) {
  if (std::optional<MetaRecord> record = environment_.wholeness.take_record())
    outbox.record(std::move(*record));
}

// Others rely on it: so all that was pulled must be on disk first.
void Convergence::look_ready(Time now, MessageOutbox& outbox) {
  if (environment_.view.ring().description().change == std::nullopt) return;
  if (now < ready_looked_at_ + kReadyPause) return;
  ready_looked_at_ = now;
  const uint64_t epoch = environment_.takeover.ready_epoch(environment_.view, environment_.wholeness);
  if (epoch == ready_.epoch) return;
  // Only a ring that moves nothing leaves an earlier epoch here, and all that it needed is on disk.
  if (epoch != 0 && ready_.on_disk) {
    ready_.epoch = epoch;
    return;
  }
  ready_ = {.epoch = epoch, .batch = environment_.store.open_batch()};
  environment_.store.require_sync();
  outbox.staged();
}

void Convergence::set_view(const ClusterView& view, Moment moment, MessageOutbox& outbox) {
  const RingView before = environment_.view;
  // Anti-entropy has no other copy that it could work on.
  ClusterView with_own_copy = view;
  if (view.passed_over == before.self()) with_own_copy.passed_over.reset();
  environment_.view.set_view(std::move(with_own_copy));
  for (const Member& member : environment_.view.ring().description().members) {
    const bool reachable = environment_.view.is_reachable(member.node);
    if (reachable == before.is_reachable(member.node)) continue;
    rounds_.set_reachable(member.node, reachable, moment, outbox);
    if (reachable) {
      delivery_.restart(member.node, moment, outbox);
      sweeper_.on_member_returned();
    } else {
      environment_.hints_first.on_unreachable(member.node);
    }
  }
}

void Convergence::on_link_restored(NodeId node, Moment moment, MessageOutbox& outbox) {
  rounds_.on_link_restored(node, moment, outbox);
  delivery_.restart(node, moment, outbox);
}

void Convergence::on_boot(NodeId node, Moment moment, MessageOutbox& outbox) {
  environment_.wholeness.forget_rounds_from(node);
  environment_.takeover.forget_rounds_from(node);
  environment_.refill.on_boot(node);
  former_.on_boot(node);
  rounds_.on_boot(node, moment, outbox);
  closing_.on_boot(moment);
  delivery_.restart(node, moment, outbox);
}

void Convergence::set_boots(BootClosing::Boots boots, Moment moment, MessageOutbox&) {
  sweeper_.set_handed_over(boots.all_met && boots.epoch == environment_.view.ring().epoch());
  closing_.set_boots(std::move(boots), moment);
}

void Convergence::on(const Arrival& arrival, const ClientRepair& repair, MessageOutbox& outbox) {
  rounds_.on(arrival, repair, outbox);
}

void Convergence::on(const Arrival& arrival, const ClientPurge& purge, MessageOutbox& outbox) {
  sweeper_.on(arrival, purge, outbox);
}

void Convergence::on(const Arrival& arrival, const ClientTransfers& transfers, MessageOutbox& outbox) {
  rounds_.on(arrival, transfers, outbox);
}

void Convergence::on(const Arrival& arrival, const ClientLag& lag, MessageOutbox& outbox) {
  rounds_.on(arrival, lag, outbox);
}

void Convergence::on(const Arrival& arrival, const ClientHints&, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  std::vector<HintInfo> infos;
  for (const auto& [node, count] : environment_.hints.counts()) {
    const std::chrono::duration<double> waiting = environment_.missing.hint_wait(node, arrival.now);
    infos.push_back({.intended = view.name_of(node),
                     .held_by = view.name_of(view.self()),
                     .hints = count.hints,
                     .bytes = count.bytes,
                     .waiting_seconds = waiting.count()});
  }
  ClientReply reply;
  reply.body = std::move(infos);
  environment_.answer(arrival.requester, std::move(reply), outbox);
}

void Convergence::pace_hint(NodeId from, const ReplicaPut& hint, Time now) {
  hint_pacer_.on_hint(from, hint, now, environment_.hints_first.awaits_hints() && !environment_.lacks_data());
}

void Convergence::on(NodeId from, HintPut put, Moment moment, MessageOutbox& outbox) {
  keeper_.on(from, std::move(put), moment, outbox);
}

void Convergence::on(NodeId, HintCovered covered, Moment moment, MessageOutbox& outbox) {
  keeper_.on(std::move(covered), moment, outbox);
}

void Convergence::on(const ReplicaPutAck& ack, Moment moment, MessageOutbox& outbox) {
  if (eraser_.on(ack, moment.now)) return;
  if (!delivery_.on(ack, moment, outbox)) rounds_.on(ack, moment, outbox);
}

void Convergence::on(NodeId from, const RoundCompare& compare, Moment moment, MessageOutbox& outbox) {
  source_.on(from, compare, moment.now, outbox);
}

void Convergence::on(NodeId from, const RoundOpen& open, Moment, MessageOutbox& outbox) {
  source_.on(from, open, outbox);
}

void Convergence::on(NodeId from, RoundWalk walk, Moment, MessageOutbox& outbox) {
  source_.on(from, std::move(walk), outbox);
}

void Convergence::on(NodeId from, RoundDigests digests, Moment moment, MessageOutbox& outbox) {
  rounds_.on(from, std::move(digests), moment, outbox);
}

void Convergence::on(NodeId from, RoundLeaves leaves, Moment moment, MessageOutbox& outbox) {
  rounds_.on(from, std::move(leaves), moment, outbox);
}

void Convergence::on(NodeId from, RoundSlice slice, Moment moment, MessageOutbox& outbox) {
  rounds_.on(from, std::move(slice), moment, outbox);
}

void Convergence::on(NodeId from, RangesOffered offered, Moment moment, MessageOutbox& outbox) {
  rounds_.on(from, std::move(offered), moment, outbox);
}

void Convergence::on(NodeId from, const RangesTaken& taken, Moment moment, MessageOutbox&) {
  former_.on(from, taken, moment);
}

void Convergence::on(NodeId, const BootsEnded& ended, Moment moment, MessageOutbox&) {
  retirement_.on(ended, moment.now);
}

void Convergence::on(RangeRead read, Moment moment, MessageOutbox& outbox) {
  if (eraser_.is_reading(read.ticket)) return eraser_.on(read, moment, outbox);
  eraser_.erase_dropped_in(read.slice, outbox);
  if (!source_.on(read, outbox)) rounds_.on(read, moment, outbox);
}

void Convergence::on(HintRead read, Moment moment, MessageOutbox& outbox) {
  keeper_.on(read, moment, outbox);
}

void Convergence::on(HintsRead read, Moment moment, MessageOutbox& outbox) {
  if (!delivery_.on(read, moment, outbox)) closing_.on(read, moment, outbox);
}

void Convergence::on(TransientRead read, Moment moment, MessageOutbox& outbox) {
  sweeper_.on(read, moment, outbox);
}

void Convergence::on_committed(BatchNumber batch, Moment, MessageOutbox& outbox) {
  environment_.hints.committed(batch);
  if (ready_.epoch != 0 && batch >= ready_.batch) ready_.on_disk = true;
  source_.on_committed(batch, outbox);
  rounds_.on_committed(batch, outbox);
  retirement_.on_committed(batch);
}

void Convergence::tick(Moment moment, MessageOutbox& outbox) {
  delivery_.tick(moment, outbox);
  hint_pacer_.tick(moment.now, outbox);
  rounds_.tick(moment, outbox);
  catch_up_.tick(moment.now);
  sweeper_.tick(moment, outbox);
  const BootClosing::LastComplete last_complete = [this](NodeId node) { return rounds_.last_complete(node); };
  closing_.tick(moment, last_complete, outbox);
  retirement_.tick(moment.now, sweeper_.blocked(), last_complete, outbox);
  former_.tick(moment, outbox);
  environment_.missing.tick(environment_.view, environment_.wholeness.incomplete() > 0,
                            environment_.hints.counts(), moment.now);
  record_wholeness(outbox);
  if (environment_.wholeness.incomplete() == 0) environment_.may_have_lost_votes = false;
  look_ready(moment.now, outbox);
}

Time Convergence::tick_due_at() const {
  const RingView& view = environment_.view;
  const HintCounts& hints = environment_.hints.counts();
  const bool delivers_hints = std::any_of(
      hints.begin(), hints.end(), [&view](const auto& held) { return view.is_reachable(held.first); });
  const bool takes_in_data = view.ring().description().change || environment_.wholeness.incomplete() > 0;
  if (delivers_hints || takes_in_data || !hint_pacer_.is_idle() || !rounds_.is_idle()) return Time::min();
  return std::min(former_.drops_at(), sweeper_.tick_due_at());
}

void Convergence::fail_all(const Status& why, Time, MessageOutbox& outbox) {
  rounds_.fail_all(why, outbox);
  sweeper_.fail_all(why, outbox);
}

void Convergence::add_to(Metrics& metrics, Time now, WallMicros wall_now) const {
  const ConvergenceStatistics& counted = environment_.statistics;
  metrics.counter("hints.stored", counted.hints_stored, "Hints stored, or merged into an existing one.");
  metrics.counter("hints.refused", counted.hints_refused, "Hints refused for lack of budget or disk space.");
  metrics.counter("hints.overflown", counted.hints_overflown, "Hints refused because the budget was full.");
  metrics.counter("hints.delivered", counted.hints_delivered,
                  "Hints acknowledged by their node and removed.");
  metrics.counter("hints.cancelled", counted.hints_cancelled,
                  "Hints removed because their node had the write already.");
  metrics.counter("hints.redirected", counted.hints_redirected, "Hints sent to the new owners of their key.");
  metrics.counter("rounds.ended", counted.rounds, "Anti-entropy rounds that have ended.");
  metrics.counter("rounds.equal", counted.rounds_equal,
                  "Anti-entropy rounds that found no difference at once.");
  metrics.counter("rounds.failed", counted.rounds_failed, "Anti-entropy rounds that failed.");
  metrics.gauge("rounds.under_way", rounds_.under_way(), "Anti-entropy rounds in progress.");
  metrics.counter("rounds.differences", counted.differences,
                  "Keys for which another owner had something new.");
  metrics.counter("rounds.keys_received", counted.keys_received, "Keys received by anti-entropy.");
  metrics.counter("rounds.bytes_received", counted.bytes_received, "Bytes received by anti-entropy.");
  metrics.counter("rounds.keys_sent", counted.keys_sent, "Keys sent by anti-entropy.");
  metrics.counter("rounds.bytes_sent", counted.bytes_sent, "Bytes sent by anti-entropy.");
  metrics.counter("rounds.leaves_opened", counted.leaves_opened, "Merkle leaves whose keys were compared.");
  metrics.counter("rounds.windows", counted.windows, "Windows in which large Merkle leaves were compared.");
  metrics.counter("rounds.windows_equal", counted.windows_equal,
                  "Windows that the source did not have to list.");
  metrics.gauge("rounds.lag_ms", lag_ms(now),
                "How long this node has lacked writes that anti-entropy has found.");
  metrics.counter("tombstones.erased", counted.tombstones_erased, "Tombstones erased.");
  metrics.counter("expired.erased", counted.expired_erased, "Expired values erased.");
  metrics.counter("transient.deferred", counted.entries_deferred,
                  "Records that were due and were put on the sweeper's waiting list.");
  metrics.counter(
      "transient.replaced", counted.entries_replaced,
      "Entries of the sweeper that were dropped or queued again, because they didn't fit their record.");
  metrics.counter("groups.compacted", counted.leaves_compacted,
                  "Compactions of a group after many erasures.");
  metrics.counter("lives.closed", counted.lives_closed, "Past boots from which no further write can arrive.");
  metrics.gauge("former.partitions", former_.partitions(),
                "Partitions that this node stores but no longer owns.");
  metrics.gauge("former.untaken", former_.untaken(), "Former partitions that their owners have yet to pull.");
  metrics.counter("former.dropped", former_.dropped(), "Former partitions that were erased.");
  sweeper_.add_to(metrics, wall_now);
  eraser_.add_to(metrics);
  retirement_.add_to(metrics);
}

}  // namespace ringkv
