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
// After a turn, for each record that stayed: some fifteen times what it takes to look at one. Or a million
// values with a time to live would be read over and over without a pause.
constexpr Duration kRestPerRecord = std::chrono::microseconds(100);
constexpr Duration kRestMax = std::chrono::minutes(10);
constexpr Duration kIdlePause = std::chrono::seconds(60);
constexpr Duration kErasurePatience = std::chrono::seconds(1);  // behind other changes of its key
constexpr Duration kIntentReadTimeout = std::chrono::seconds(3);
// Each compaction flushes the store and occupies a read worker.
constexpr Duration kLeafReclaimPause = std::chrono::seconds(10);
constexpr uint64_t kSkewBoundMs = 5000;

// When all of it has run out; 0: it is no value that expires.
uint64_t expiry_of(const RecordOutline& outline) {
  uint64_t expiry = 0;
  for (const Version& version : outline.versions) expiry = std::max(expiry, version.expires_at_ms);
  return expiry;
}

}  // namespace

void Sweeper::tick(Moment moment, MessageOutbox& outbox) {
  std::erase_if(purges_, [&](const Purge& purge) {
    if (moment.now < purge.deadline) return false;
    environment_.answer(purge.requester,
                        refusal(unavailable("purge: timed out; it continues in the background")), outbox);
    return true;
  });
  if (!is_settled() && std::exchange(environment_.floors_raised, false)) due_ = true;
  if (last_.next_expiry_ms && time_trusted_ && milliseconds(moment.wall_now) >= *last_.next_expiry_ms)
    due_ = true;
  if (!under_way_) {
    const Duration rest = std::min(kRestMax, kRestPerRecord * static_cast<int64_t>(last_.records));
    const bool idle = purges_.empty() && moment.now < next_turn_at_ + (due_ ? rest : rest + kIdlePause);
    if (moment.now >= next_turn_at_ && !idle) begin_turn(outbox);
    return;
  }
  if (ticket_ != 0) return;
  settle_erasures(moment.now);
  if (!erasures_.empty()) return;
  if (!at_end_) return read_on(outbox);
  end_turn(moment.now);
  reclaim_if_due(moment.now, outbox);
  answer_purges({}, outbox);
}

// Every round raises floors, even an equal one. That can free nothing if the last turn left only values that
// have yet to expire, and nothing was written since.
bool Sweeper::is_settled() const {
  return last_.records == last_.unexpired && last_.committed == environment_.store.last_committed();
}

void Sweeper::begin_turn(MessageOutbox& outbox) {
  due_ = false;
  under_way_ = true;
  at_end_ = false;
  ++turn_;
  found_ = {};
  found_.committed = environment_.store.last_committed();
  position_.clear();
  read_on(outbox);
}

void Sweeper::read_on(MessageOutbox& outbox) {
  ticket_ = environment_.next_number();
  outbox.send(environment_.settings.self, ReadTransient{ticket_, {.after = position_}});
}

bool Sweeper::on(TransientRead& read, Moment moment, MessageOutbox& outbox) {
  if (read.ticket != ticket_) return false;
  ticket_ = 0;
  if (!read.status.ok()) {
    under_way_ = false;
    next_turn_at_ = moment.now + kTurnPause;
    answer_purges(read.status, outbox);
    return true;
  }
  for (const TransientSlice::Entry& entry : read.slice.entries) look_at(entry, moment, outbox);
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
  ++found_.records;
  const uint64_t expiry = expiry_of(entry.outline);
  if (!entry.outline.versions.empty() && has_intent(entry.outline.versions.front()) &&
      !(head.marker && planted(Plant::kRetireIntent))) {
    // A get makes the proposer settle the intent, if its coordinator doesn't. The reply is ignored.
    const NodeId self = environment_.view.self();
    if (environment_.view.first_owner(place.partition, kNoSite) != self || planted(Plant::kNoSweep)) return;
    return outbox.send(self, RegisterRead{environment_.next_number(),
                                          {std::string(parts->bucket), std::string(parts->key)},
                                          kIntentReadTimeout});
  }
  if (expiry != 0 && is_proposal(entry.outline.versions.front())) {
    if (expiry == kMarkerExpiryMs || has_expired(expiry, moment))
      ask_to_retire({std::string(parts->bucket), std::string(parts->key), std::move(place)}, head, moment.now,
                    outbox);
    return;
  }
  if (is_blocked(place.partition, head)) {
    ++found_.blocked;
    return;
  }
  if (expiry != 0 && !has_expired(expiry, moment)) return;
  erasures_.push_back(
      {place, head.dots, expiry != 0, moment.now, bucket_separator(parts->bucket).has_value()});
  outbox.send(environment_.settings.self, EraseRecord{std::move(place), entry.storage_key});
}

// If it has not, this notes when to look again.
bool Sweeper::has_expired(uint64_t expiry, Moment moment) {
  const uint64_t goes_at = expiry + kSkewBoundMs + 1;
  if (time_trusted_ && milliseconds(moment.wall_now) >= goes_at) return true;
  found_.next_expiry_ms = std::min(found_.next_expiry_ms.value_or(goes_at), goes_at);
  ++found_.unexpired;
  return false;
}

// Only the first owner asks, so that the owners don't compete. A former owner may hold a version with a lower
// ballot that no present owner has seen, and the tombstone would not cover it.
void Sweeper::ask_to_retire(RegisterName name, const RecordHead& head, Time now, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  const std::vector<NodeId> owners = view.owners_of(name.place.partition);
  const auto is_reachable = [&view](NodeId owner) {
    return view.is_reachable(owner) || planted(Plant::kRetireByMajority);
  };
  if (view.ring().description().change || !(is_handed_over_ || planted(Plant::kRetireBeforeHandover)) ||
      !std::all_of(owners.begin(), owners.end(), is_reachable)) {
    ++found_.blocked;
    if (!head.marker && bucket_separator(name.bucket)) ask_to_mark(std::move(name), head, now, outbox);
    return;
  }
  if (owners.front() != view.self()) return;
  erasures_.push_back({.place = name.place, .dots = head.dots, .asked_at = now, .is_retirement = true});
  outbox.send(view.self(), RegisterRetire{std::move(name)});
}

// An expired value counts towards its group's limit, and a marker doesn't. The round of a get replaces the
// value with a marker, and needs only a majority. Its reply is ignored.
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
  return blocked && !planted(Plant::kPurgeAboveFloor);
}

// A record that has changed meanwhile stays; one whose key has other changes to wait for is waited for.
void Sweeper::settle_erasures(Time now) {
  RecordStore& store = environment_.store;
  std::erase_if(erasures_, [&](const Erasure& erasure) {
    if (now >= erasure.asked_at + kErasurePatience) {
      // An owner refuses to vote. The markers are left alone until the members next report, so that they
      // don't hold up the turn.
      if (erasure.is_retirement) is_handed_over_ = false;
      return true;
    }
    const Result<std::optional<RecordHead>> head = store.newest_head(erasure.place);
    if (!head.ok()) return true;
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
  metrics.gauge("transient.records", last_.records, "Tombstones and expiring values at the last sweep.");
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
