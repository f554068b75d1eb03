#include "replication/convergence/sweeper.h"

#include <algorithm>
#include <utility>

#include "base/plants.h"
#include "base/requests/admin_requests.h"
#include "base/ring/stored_bucket.h"
#include "base/text.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

constexpr Duration kTurnPause = std::chrono::milliseconds(200);
// After a turn, the sweeper rests about fifteen times as long as it took to read what stays.
constexpr Duration kRestPerRecord = std::chrono::microseconds(100);
constexpr Duration kRestPerEntry = std::chrono::microseconds(5);
constexpr Duration kRestPerMebibyte = std::chrono::milliseconds(20);
constexpr Duration kRestMax = std::chrono::minutes(10);
constexpr Duration kIdlePause = std::chrono::seconds(60);
constexpr Duration kErasurePatience = std::chrono::seconds(1);  // behind other changes of its key
constexpr Duration kIntentReadTimeout = std::chrono::seconds(3);
// Each compaction flushes the store and occupies a read worker.
constexpr Duration kLeafReclaimPause = std::chrono::seconds(10);
constexpr uint64_t kSkewBoundMs = 5000;

}  // namespace

void Sweeper::tick(Moment moment, MessageOutbox& outbox) {
  std::erase_if(purges_, [&](const Purge& purge) {
    if (moment.now < purge.deadline) return false;
    environment_.answer(purge.requester,
                        refusal(unavailable("purge: timed out; it continues in the background")), outbox);
    return true;
  });
  // Every round raises floors, even an equal one. That frees nothing if all values have yet to expire.
  const DueTimes& due_times = environment_.store.due_times();
  if (due_times.has_due_now() && std::exchange(environment_.floors_raised, false)) due_ = true;
  if (!under_way_) {
    if (due_times.first_expiry_ms() <= expired_until_ms(moment)) due_ = true;
    const bool idle = purges_.empty() && moment.now < next_turn_at_ + (due_ ? rest() : rest() + kIdlePause);
    if (moment.now >= next_turn_at_ && !idle) begin_turn(moment, outbox);
    return;
  }
  if (ticket_ != 0) return;
  settle_erasures(moment.now);
  if (!erasures_.empty()) return;
  if (!at_end_) return read_on(moment, outbox);
  end_turn(moment.now);
  reclaim_if_due(moment.now, outbox);
  answer_purges({}, outbox);
}

// Values that expire up to this time may go.
uint64_t Sweeper::expired_until_ms(Moment moment) const {
  const uint64_t now_ms = milliseconds(moment.wall_now);
  return time_trusted_ && now_ms > kSkewBoundMs ? now_ms - kSkewBoundMs - 1 : 0;
}

Duration Sweeper::rest() const {
  const Duration of_records = kRestPerRecord * static_cast<int64_t>(last_.records);
  const Duration of_entries = kRestPerEntry * static_cast<int64_t>(last_.not_due);
  const Duration of_bytes = kRestPerMebibyte * static_cast<int64_t>(last_.record_bytes >> 20);
  return std::min(kRestMax, of_records + of_entries + of_bytes);
}

// The bucket map counts the entries of the partitions that are skipped. Unbuilt ones are therefore read.
void Sweeper::begin_turn(Moment moment, MessageOutbox& outbox) {
  const RowTable& rows = environment_.store.bucket_map().table();
  for (Partition partition = 0; partition < rows.partitions(); ++partition) {
    if (!rows.is_built(partition)) keep_due(partition);
  }
  partitions_ = environment_.store.due_times().take_due(expired_until_ms(moment));
  found_ = {};
  auto next_read = partitions_.begin();
  for (Partition partition = 0; partition < rows.partitions(); ++partition) {
    if (next_read != partitions_.end() && *next_read == partition) {
      ++next_read;
      continue;
    }
    const RowCounts& counts = rows.counts(partition);
    found_.skipped += counts.records - counts.keys + counts.expiring_keys;
  }
  due_ = false;
  under_way_ = true;
  at_end_ = false;
  ++turn_;
  position_.clear();
  read_on(moment, outbox);
}

void Sweeper::read_on(Moment moment, MessageOutbox& outbox) {
  TransientStep step{.after = position_,
                     .ranges = {},
                     .ring_partitions = environment_.view.ring().partitions(),
                     .expired_until_ms = expired_until_ms(moment)};
  for (const Partition partition : partitions_)
    append_range(tokens_of_partition(partition, step.ring_partitions), step.ranges);
  ticket_ = environment_.next_number();
  read_after_ = environment_.store.last_committed();
  outbox.send(environment_.settings.self, ReadTransient{ticket_, std::move(step)});
}

bool Sweeper::on(TransientRead& read, Moment moment, MessageOutbox& outbox) {
  if (read.ticket != ticket_) return false;
  ticket_ = 0;
  if (!read.status.ok()) {
    for (const Partition partition : partitions_) keep_due(partition);
    under_way_ = false;
    next_turn_at_ = moment.now + kTurnPause;
    answer_purges(read.status, outbox);
    return true;
  }
  for (const TransientSlice::Entry& entry : read.slice.entries) look_at(entry, moment, outbox);
  for (const DueRecord& record : read.slice.first_not_due) environment_.store.due_times().note(record);
  found_.not_due += read.slice.not_due;
  found_.record_bytes += read.slice.record_bytes;
  position_ = std::move(read.slice.last);
  at_end_ = read.slice.at_end;
  return true;
}

// What was read may be older than what is staged; the replica looks again under the key's latch.
void Sweeper::look_at(const TransientSlice::Entry& entry, Moment moment, MessageOutbox& outbox) {
  const std::optional<StorageKeyParts> parts = parse_storage_key(entry.storage_key);
  if (!parts) return;
  Place place = environment_.view.place(parts->bucket, parts->key);
  const RecordHead& head = entry.outline.head;
  if (head.absent() || !head.transient) return environment_.store.forget_transient(place);
  if (environment_.view.ring().description().has_dropped(parts->bucket)) return;  // see BucketEraser
  // An older release has left the entry empty, or the record was written again after the entry was read.
  if (head.due_ms > expired_until_ms(moment)) {
    ++found_.not_due;
    if (entry.due_ms != head.due_ms && !environment_.store.renew_transient(place, head, read_after_))
      keep_due(place.partition);
    return environment_.store.due_times().note({place.partition, head.due_ms});
  }
  ++found_.records;
  const bool is_of_register = !entry.outline.versions.empty() && is_proposal(entry.outline.versions.front());
  if (is_of_register) keep_due(place.partition);
  bool is_locked = !entry.outline.versions.empty() && has_intent(entry.outline.versions.front());
  if (planted(Plant::kRetireIntent) && head.marker) is_locked = false;
  if (is_locked) {
    // A get makes the proposer settle the intent, if its coordinator doesn't. The reply is ignored.
    const NodeId self = environment_.view.self();
    if (planted(Plant::kNoSweep)) return;
    if (environment_.view.first_owner(place.partition, kNoSite) != self) return;
    return outbox.send(self, RegisterRead{environment_.next_number(),
                                          {std::string(parts->bucket), std::string(parts->key)},
                                          kIntentReadTimeout});
  }
  if (is_of_register && entry.outline.versions.front().expires_at_ms != 0) {
    return ask_to_retire({std::string(parts->bucket), std::string(parts->key), std::move(place)}, head,
                         moment.now, outbox);
  }
  if (is_blocked(place.partition, head)) {
    ++found_.blocked;
    return keep_due(place.partition);
  }
  erasures_.push_back(
      {place, head.dots, head.due_ms != 0, moment.now, bucket_separator(parts->bucket).has_value()});
  outbox.send(environment_.settings.self, EraseRecord{std::move(place), entry.storage_key});
}

// Only the first owner asks, so that the owners don't compete. A former owner may hold a version with a lower
// ballot that no present owner has seen, and the tombstone would not cover it.
void Sweeper::ask_to_retire(RegisterName name, const RecordHead& head, Time now, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  const std::vector<NodeId> owners = view.owners_of(name.place.partition);
  const auto is_reachable = [&view](NodeId owner) {
    if (planted(Plant::kRetireByMajority)) return true;
    return view.is_reachable(owner);
  };
  bool awaits_handover = !is_handed_over_;
  if (planted(Plant::kRetireBeforeHandover)) awaits_handover = false;
  if (view.ring().description().change || awaits_handover ||
      !std::all_of(owners.begin(), owners.end(), is_reachable)) {
    ++found_.blocked;
    const BucketDescription* bucket = view.ring().description().find_stored_bucket(name.bucket);
    const bool has_limit = bucket_separator(name.bucket) || (bucket != nullptr && bucket->max_bytes != 0);
    if (!head.marker && has_limit) ask_to_mark(std::move(name), head, now, outbox);
    return;
  }
  if (owners.front() != view.self()) return;
  erasures_.push_back({.place = name.place, .dots = head.dots, .asked_at = now, .is_retirement = true});
  outbox.send(view.self(), RegisterRetire{std::move(name)});
}

// An expired value counts towards the limits of its group and its bucket, and a marker doesn't. The round of
// a get replaces the value with a marker, and needs only a majority. Its reply is ignored.
void Sweeper::ask_to_mark(RegisterName name, const RecordHead& head, Time now, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  std::vector<NodeId> owners = view.owners_of(name.place.partition);
  const size_t unreachable =
      std::erase_if(owners, [&view](NodeId owner) { return !view.is_reachable(owner); });
  if (owners.size() <= unreachable || owners.front() != view.self()) return;
  erasures_.push_back({.place = name.place, .dots = head.dots, .asked_at = now, .is_retirement = true});
  outbox.send(view.self(), RegisterRead{environment_.next_number(), std::move(name), kErasurePatience});
}

// By every life that has written something of it that isn't known to be merged here.
bool Sweeper::is_blocked(Partition partition, const RecordHead& head) {
  const RecordStore& store = environment_.store;
  CausalContext context = head.context;
  store.restore(context, store.floors().floor(partition).highest_mark());
  for (const Dot& dot : head.dots) context.vector.raise(dot.actor, dot.counter);
  bool blocked = false;
  for (const VersionVector::Entry& covered : context.vector.entries()) {
    if (store.floor_covers(partition, {covered.actor, covered.counter})) continue;
    Blocked& by = found_.blocked_by[covered.actor];
    by.oldest = by.records++ == 0 ? context.highest_time : std::min(by.oldest, context.highest_time);
    const Ring& ring = environment_.view.ring();
    if (!is_mark(covered.actor) && ring.is_owner(environment_.view.self(), partition) &&
        !ring.is_owner(covered.actor.node, partition))
      found_.unvouched[covered.actor.node][partition].raise(covered.actor, covered.counter);
    blocked = true;
  }
  if (planted(Plant::kPurgeAboveFloor)) return false;
  return blocked;
}

// A record that has changed meanwhile stays; one whose key has other changes to wait for is waited for.
void Sweeper::settle_erasures(Time now) {
  RecordStore& store = environment_.store;
  std::erase_if(erasures_, [&](const Erasure& erasure) {
    if (now >= erasure.asked_at + kErasurePatience) {
      // An owner refuses to vote. The markers are left alone until the members next report, so that they
      // don't hold up the turn.
      if (erasure.is_retirement) is_handed_over_ = false;
      keep_due(erasure.place.partition);
      return true;
    }
    const Result<std::optional<RecordHead>> head = store.newest_head(erasure.place);
    if (!head.ok()) {
      keep_due(erasure.place.partition);
      return true;
    }
    if (!*head) return false;
    if (!(*head)->absent()) return (*head)->dots != erasure.dots;
    if (erasure.is_retirement) return true;
    if (store.pending(erasure.place) != 0) return false;
    ++found_.erased;
    if (erasure.is_in_group) erased_in_groups_.on_erased(erasure.place.leaf);
    ++(erasure.expired ? environment_.statistics.expired_erased : environment_.statistics.tombstones_erased);
    return true;
  });
}

void Sweeper::end_turn(Time now) {
  under_way_ = false;
  next_turn_at_ = now + kTurnPause;
  found_.records -= found_.erased;
  environment_.unvouched = std::move(found_.unvouched);
  last_ = std::exchange(found_, {});
}

void Sweeper::reclaim_if_due(Time now, MessageOutbox& outbox) {
  if (now < next_reclaim_at_) return;
  const std::optional<LeafId> leaf = erased_in_groups_.take_due();
  if (!leaf) return;
  next_reclaim_at_ = now + kLeafReclaimPause;
  ++environment_.statistics.leaves_compacted;
  StorageKeyRange range =
      storage_key_range(*leaf, *leaf, environment_.view.ring().partitions() * kLeavesPerPartition);
  outbox.send(
      environment_.settings.self,
      ReclaimDisk{.lower = std::move(range.lower), .upper = std::move(range.upper), .is_small = true});
}

void Sweeper::on(const Arrival& arrival, const ClientPurge&, MessageOutbox&) {
  purges_.push_back({arrival.requester, arrival.deadline, turn_ + 1});
  due_ = true;
}

void Sweeper::answer_purges(const Status& status, MessageOutbox& outbox) {
  std::erase_if(purges_, [&](const Purge& purge) {
    if (turn_ < purge.turn) return false;
    if (!status.ok()) {
      environment_.answer(purge.requester, refusal(status), outbox);
      return true;
    }
    PurgeReport report{.erased = last_.erased, .blocked = last_.blocked, .blocked_by = {}};
    std::vector<std::pair<Actor, Blocked>> blocked(last_.blocked_by.begin(), last_.blocked_by.end());
    std::sort(blocked.begin(), blocked.end(),
              [](const auto& a, const auto& b) { return a.second.oldest < b.second.oldest; });
    for (const auto& [actor, by] : blocked) report.blocked_by.push_back(blocked_text(actor, by));
    // Only a marker is blocked without a boot to wait for.
    if (last_.blocked > 0 && blocked.empty()) {
      report.blocked_by.emplace_back(
          "deleted keys of a consistent bucket are kept until all members are up, and --drop-grace "
          "has passed since the last change of the ring");
    }
    ClientReply reply;
    reply.body = std::move(report);
    environment_.answer(purge.requester, std::move(reply), outbox);
    return true;
  });
}

std::string Sweeper::blocked_text(const Actor& actor, const Blocked& blocked) const {
  const std::string kept =
      cat(blocked.records, blocked.records == 1 ? " record is" : " records are", " kept");
  if (is_mark(actor))
    return cat(kept, " until this node has synced with all members and retired their ended runs");
  return cat(kept, " until this node has synced with ", environment_.view.name_of(actor.node), " (run ",
             hex(actor.boot.value), ")");
}

void Sweeper::add_to(Metrics& metrics, WallMicros wall_now) const {
  metrics.gauge("transient.records", last_.records + last_.not_due + last_.skipped,
                "Tombstones and expiring values at the last sweep.");
  metrics.gauge("transient.blocked", last_.blocked,
                "Tombstones and expired values that can't be erased yet.");
  uint64_t oldest_s = 0;
  for (const auto& [actor, blocked] : last_.blocked_by) {
    const std::string member = is_mark(actor) ? "(retired)" : environment_.view.name_of(actor.node);
    const std::string boot = hex(actor.boot.value);
    metrics.gauge("transient.blocked_by", blocked.records, "Records that wait for the writes of one boot.")
        .label({{"member", member}, {"boot", boot}}, cat("transient.blocked_by.", member, ".", boot));
    if (wall_now > blocked.oldest) oldest_s = std::max(oldest_s, (wall_now - blocked.oldest) / 1'000'000);
  }
  metrics.gauge("transient.oldest_blocked_s", oldest_s, "Age of the oldest record that can't be erased yet.");
}

void Sweeper::fail_all(const Status& why, MessageOutbox& outbox) {
  for (const Purge& purge : std::exchange(purges_, {})) {
    environment_.answer(purge.requester, refusal(unavailable(why.message())), outbox);
  }
}

}  // namespace ringkv
