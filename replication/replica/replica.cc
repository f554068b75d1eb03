#include "replication/replica/replica.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/check.h"
#include "base/limits.h"
#include "base/plants.h"
#include "base/text.h"
#include "replication/protocol/large_records.h"
#include "replication/replica/import_stamp.h"
#include "replication/replica/update_stamp.h"
#include "storage/record/storage_key.h"
#include "storage/typed/renewed_values.h"

namespace ringkv {
namespace {

constexpr WallMicros kSkewBoundMicros = 5'000'000;

Status named(std::string_view key, Status status) {
  if (status.code() != StatusCode::kCorruption) return status;
  return corruption(cat("key ", display_key(key), ": ", status.message()));
}

Status timed_out(std::string_view key, std::string_view before_what) {
  return unavailable(cat("key ", display_key(key), ": timed out before it was ", before_what));
}

// Here, or by whoever has raised the floor that far.
bool is_closed(const RecordStore& store, Partition partition, const Actor& life) {
  return store.floors().covers(partition, {life, UINT64_MAX});
}

// Without closed lives, or each new record would be longer for each restart that there ever was.
Floor open_floor(const RecordStore& store, Partition partition) {
  Floor floor = store.floor(partition);
  floor.vector.erase_if([&](const VersionVector::Entry& entry) {
    return entry.counter == UINT64_MAX ||
           std::binary_search(store.closed(partition).begin(), store.closed(partition).end(), entry.actor);
  });
  return floor;
}

// A context gathers the lives of all that it follows, and at kContextActorsMax its key could never be written
// again. Marks prevent that. While an old store has none yet, closed boots are dropped instead, except those
// of `held`. An owner that has missed a write then keeps what that write had replaced, as a sibling, until it
// hears a floor.
void shed_closed(const RecordStore& store, Partition partition, const std::vector<Dot>& held,
                 CausalContext& context) {
  constexpr size_t kLivesNamedMax = 256;
  if (context.vector.entries().size() <= kLivesNamedMax || store.floors().floor(partition).has_marks())
    return;
  context.vector.erase_if([&](const VersionVector::Entry& entry) {
    const auto is_its = [&](const Dot& dot) { return dot.actor == entry.actor; };
    return is_closed(store, partition, entry.actor) && std::none_of(held.begin(), held.end(), is_its);
  });
}

}  // namespace

Time Replica::deadline_of(const Change& change) {
  if (const auto* put = std::get_if<StampPut>(&change)) return put->deadline;
  if (const auto* merge = std::get_if<Merge>(&change)) return merge->put.deadline;
  if (const auto* step = std::get_if<KeyStep>(&change)) return step->deadline;
  return Time::max();
}

size_t Replica::bytes_of(const Change& change) {
  const Place& place = place_of_change(change);
  if (const auto* put = std::get_if<StampPut>(&change)) {
    return put->key.size() + place.storage_key.size() + payload_bytes(*put);
  }
  if (const auto* step = std::get_if<KeyStep>(&change))
    return step->key.size() + place.storage_key.size() + step->bytes;
  const auto* merge = std::get_if<Merge>(&change);
  if (merge == nullptr) return place.storage_key.size();
  return merge->put.key.size() + place.storage_key.size() + merge->put.record->size();
}

void Replica::on(StampPut&& put, Moment moment, MessageOutbox& outbox) {
  if (Status status = check_owned(put.place, put.key); !status.ok())
    return refuse(put, std::move(status), outbox);
  drop_unknown_marks(put, store_.retired());
  take(std::move(put), moment.now, moment.wall_now, outbox);
}

void Replica::on(NodeId from, ReplicaPut&& put, Moment moment, MessageOutbox& outbox) {
  if (from != settings_.self) put.place = place_of(settings_.placement, put.bucket, put.key);
  store_.prefetch(put.place);
  Change change(std::in_place_type<Merge>, from, std::move(put));
  if (Status status = check_arriving(std::get<Merge>(change)); !status.ok())
    return refuse(std::get<Merge>(change), std::move(status), outbox);
  take(std::move(change), moment.now, moment.wall_now, outbox);
}

Status Replica::check_arriving(Merge& merge) const {
  if (Status status = check_key(merge.put.key); !status.ok()) return status;
  if (Status status = check_owned(merge.put.place, merge.put.key); !status.ok()) return status;
  Result<RecordOutline> outline = decode_record_outline(*merge.put.record);
  if (!outline.ok()) return outline.status();
  if (outline->head.context.stripped || outline->head.absent())
    return corruption("another node sent an incomplete record");
  merge.arriving = std::move(*outline);
  merge.arriving.head.context.vector.read_marks_by(&store_.retired());
  // A bare context may come from one that has made it up, without a hash.
  merge.as_it_came = !merge.arriving.head.dots.empty();
  return check_room_for(merge.put.record->size());
}

void Replica::on(EraseRecord erase, Moment moment, MessageOutbox& outbox) {
  if (erase.request != 0) {
    if (Status status = check_owned(erase.place, ""); !status.ok())
      return refuse(erase, std::move(status), outbox);
  }
  take(std::move(erase), moment.now, moment.wall_now, outbox);
}

void Replica::on(KeyStep step, Moment moment, MessageOutbox& outbox) {
  store_.prefetch(step.place);
  Status status = check_key(step.key);
  if (status.ok()) status = check_owned(step.place, step.key);
  if (status.ok()) status = check_room_for(step.bytes);
  if (!status.ok()) return refuse(step, std::move(status), outbox);
  take(std::move(step), moment.now, moment.wall_now, outbox);
}

Status Replica::check_room_for(size_t record_bytes) const {
  const size_t held = store_.staged_bytes() + latched_bytes_;
  if (has_room_for_record(record_bytes, held, settings_.held_bytes_max)) return {};
  return overloaded(cat(human_bytes(held), " of writes wait for the disk"));
}

Status Replica::check_owned(const Place& place, std::string_view key) const {
  if (store_.is_dropping(place.partition)) {
    return unavailable(cat("key ", display_key(key),
                           ": this node is still deleting its old copy of partition ", place.partition,
                           "; try again"));
  }
  if (ring_->is_owner(settings_.self, place.partition)) return {};
  return forbidden(cat("key ", display_key(key), " is not owned by this node in epoch ", ring_->epoch()));
}

// Hints and rounds mean the data of two nodes, by whatever ring.
Status Replica::check_still_routed(const Change& change) const {
  const auto* put = std::get_if<StampPut>(&change);
  const auto* merge = std::get_if<Merge>(&change);
  const Place& place = place_of_change(change);
  if (!ring_->is_owner(settings_.self, place.partition)) {
    if (put == nullptr) return check_owned(place, merge != nullptr ? merge->put.key : "");
    // This is its client's answer, who has done nothing wrong.
    return unavailable(cat("key ", display_key(put->key), " has other owners since epoch ", ring_->epoch(),
                           ", and nothing was written: try again"));
  }
  if (merge == nullptr || (merge->put.source != Source::kPut && merge->put.source != Source::kReadRepair))
    return {};
  return {StatusCode::kStaleEpoch, cat("key ", display_key(merge->put.key), " wasn't written before epoch ",
                                       ring_->epoch(), " began")};
}

// A latch that is left without changes goes when what it waits for comes.
void Replica::set_ring(const Ring& ring, MessageOutbox& outbox) {
  ring_ = &ring;
  for (auto& [key, latch] : latches_) {
    std::erase_if(latch.changes, [&](const Change& change) {
      const Status status = check_still_routed(change);
      if (status.ok()) return false;
      latched_bytes_ -= bytes_of(change);
      ++statistics_.refused_by_ring;
      refuse_change(change, status, outbox);
      return true;
    });
  }
}

void Replica::take(Change&& change, Time now, WallMicros wall_now, MessageOutbox& outbox) {
  bool waits = latches_.contains(place_of_change(change).identity);
  if (planted(Plant::kRunReadsUnlatched) && !runs_.empty()) waits = false;
  if (!waits && try_change(change, nullptr, now, wall_now, outbox) == Step::kDone) return;
  latch(std::move(change));
}

void Replica::take_first(Change&& change, Moment moment, MessageOutbox& outbox) {
  static const StoredRecord kAbsent;
  if (try_change(change, &kAbsent, moment.now, moment.wall_now, outbox) == Step::kWaits)
    latch(std::move(change));
}

void Replica::latch(Change&& change) {
  const KeyIdentity key = place_of_change(change).identity;
  latched_bytes_ += bytes_of(change);
  latches_[key].changes.push_back(std::move(change));
}

Replica::Step Replica::try_change(Change& change, const StoredRecord* stored, Time now, WallMicros wall_now,
                                  MessageOutbox& outbox) {
  const Attempt attempt{place_of_change(change), deadline_of(change), stored, {now, wall_now}, outbox};
  const Result<Step> step = std::visit([&](auto& body) { return try_to_apply(body, attempt); }, change);
  if (step.ok()) return *step;
  refuse_change(change, step.status(), outbox);
  return Step::kDone;
}

Result<Replica::Step> Replica::try_to_apply(StampPut& put, const Attempt& attempt) {
  if (attempt.moment.now >= put.deadline) return timed_out(put.key, "written");
  if (is_of_dropped_bucket(put.place)) return unavailable("its bucket was dropped, and nothing was written");
  Result<std::optional<RecordHead>> found = find_head(attempt);
  if (!found.ok() || !found->has_value()) return waits_or_fails(found);
  RecordHead& newest = **found;
  if (newest.typed && put.declines_typed) {
    attempt.outbox.send(settings_.self, StampPutAck{put.request, settings_.self, {}, /*declined=*/true});
    return Step::kDone;
  }
  // A stamp with a context covers the whole floor, and so would replace a lost version that its writer has
  // never seen. A blind put would have replaced that version anyway.
  if (put.context && ring_->description().members.size() > 1 && is_absence_unchecked(put.place, newest))
    return wait_for_leaf_check(attempt);
  fill_context(put.place, newest);
  // Filled by the floor, as what leaves a node must be (Gonçalves et al., "DottedDB", SRDS 2017): others may
  // hold what the floor covers.
  newest.context.join(open_floor(store_, put.place.partition));
  Result<std::optional<Record>> held = std::optional<Record>();
  if (needs_values(put, newest)) {
    // An update need not wait if the staged record is at hand, so the updates of a hot key share commits.
    held = find_values(attempt, newest, /*takes_staged=*/put.update != nullptr);
    if (!held.ok() || !held->has_value()) return waits_or_fails(held);
    step_bytes_ += newest.content_bytes;
  }
  apply(put, newest, held->has_value() ? &**held : nullptr, attempt.moment.wall_now, attempt.outbox);
  return Step::kDone;
}

Result<Replica::Step> Replica::try_to_apply(Merge& merge, const Attempt& attempt) {
  const Place& place = attempt.place;
  if (attempt.moment.now >= merge.put.deadline) return timed_out(merge.put.key, "written");
  // The sender may not know of the drop yet. It gets an acknowledgement, so that it doesn't try again.
  bool is_dropped = is_of_dropped_bucket(place);
  if (planted(Plant::kStoreDroppedRecords)) is_dropped = false;
  if (is_dropped) {
    refuse(merge, {}, attempt.outbox);
    return Step::kDone;
  }
  Result<std::optional<RecordHead>> found = find_head(attempt);
  if (!found.ok() || !found->has_value()) return waits_or_fails(found);
  RecordHead& newest = **found;
  if (merge.run != 0) runs_.before_merge(merge, newest);
  // A merge into an absent key drops the arriving versions that the floor covers.
  const std::vector<Dot>& dots = merge.arriving.head.dots;
  const auto is_covered = [&](const Dot& dot) { return store_.floor_covers(place.partition, dot); };
  if (is_absence_unchecked(place, newest) && std::any_of(dots.begin(), dots.end(), is_covered))
    return wait_for_leaf_check(attempt);
  merge.onto_bare = fill_context(place, newest) && newest.dots.empty();
  if (!merge.onto_bare) shed_closed(store_, place.partition, newest.dots, newest.context);
  apply_floors(merge, newest);
  Result<std::optional<Record>> held = std::optional<Record>();
  if (needs_values(merge, newest)) {
    held = find_values(attempt, newest, /*takes_staged=*/false);
    if (!held.ok() || !held->has_value()) return waits_or_fails(held);
  }
  apply(merge, newest, held->has_value() ? &**held : nullptr, attempt.outbox);
  return Step::kDone;
}

Result<Replica::Step> Replica::try_to_apply(const EraseRecord& erase, const Attempt& attempt) {
  Result<std::optional<RecordHead>> found = find_head(attempt);
  if (!found.ok() || !found->has_value()) return waits_or_fails(found);
  RecordHead& newest = **found;
  if (is_of_dropped_bucket(erase.place)) {
    discard(erase, newest, attempt.outbox);
    return Step::kDone;
  }
  store_.restore(newest.context);
  Result<std::optional<Record>> held = std::optional<Record>();
  if (newest.content_bytes > 0) {  // Its values may have expired.
    held = find_values(attempt, newest, /*takes_staged=*/false);
    if (!held.ok() || !held->has_value()) return waits_or_fails(held);
  }
  apply(erase, newest, held->has_value() ? &**held : nullptr, attempt.moment.wall_now, attempt.outbox);
  return Step::kDone;
}

Result<Replica::Step> Replica::try_to_apply(const KeyStep& step, const Attempt& attempt) {
  if (attempt.moment.now >= step.deadline) return timed_out(step.key, "read");
  if (is_of_dropped_bucket(step.place)) return unavailable("its bucket was dropped");
  Result<std::optional<RecordHead>> found = find_head(attempt);
  if (!found.ok() || !found->has_value()) return waits_or_fails(found);
  RecordHead& newest = **found;
  if (ring_->description().members.size() > 1 && is_absence_unchecked(step.place, newest))
    return wait_for_leaf_check(attempt);
  const bool needs_versions = !newest.dots.empty() && newest.context.highest_time >= step.needs_versions_from;
  fill_context(step.place, newest);
  newest.context.join(open_floor(store_, step.place.partition));
  for (const Dot& dot : newest.dots) newest.context.vector.raise(dot.actor, dot.counter);
  Result<std::optional<Record>> held = needs_versions ? find_values(attempt, newest, /*takes_staged=*/true)
                                                      : std::optional(Record{newest.context, {}});
  if (!held.ok() || !held->has_value()) return waits_or_fails(held);
  step.run(newest, **std::move(held), attempt.outbox);
  return Step::kDone;
}

Result<std::optional<RecordHead>> Replica::find_head(const Attempt& attempt) {
  if (attempt.stored == nullptr || store_.pending(attempt.place) != 0) {
    Result<std::optional<RecordHead>> found = store_.newest_head_at_hand(attempt.place);
    if (found.ok() && !found->has_value()) wait_for_read(attempt);
    return found;
  }
  if (attempt.stored->bytes().empty()) return std::optional(RecordHead());
  Result<RecordHead> decoded = decode_record_head(attempt.stored->bytes());
  if (!decoded.ok()) return decoded.status();
  return std::optional(*std::move(decoded));
}

// They come from the disk, once all that is under way on the key is there.
Result<std::optional<Record>> Replica::find_values(const Attempt& attempt, const RecordHead& newest,
                                                   bool takes_staged) {
  const StoredRecord* stored = attempt.stored;
  std::optional<StoredRecord> staged;
  if (const BatchNumber batch = store_.pending(attempt.place); batch != 0) {
    if (takes_staged) staged = store_.staged_record(attempt.place);
    if (!staged) {
      latches_waiting_.emplace(batch, attempt.place.identity);
      return std::optional<Record>();
    }
    stored = &*staged;
  }
  StoredRecord cached;
  if (stored == nullptr) {
    const Result<Lookup> found = store_.read_cached(attempt.place, cached);
    if (!found.ok()) return found.status();
    if (*found == Lookup::kWouldBlock) {
      wait_for_read(attempt);
      return std::optional<Record>();
    }
    stored = &cached;
  }
  Result<Record> held = stored->decode();
  if (!held.ok()) return held.status();
  held->context = newest.context;
  return std::optional(*std::move(held));
}

// An absent key must not forget what was erased in its partition.
bool Replica::fill_context(const Place& place, RecordHead& newest) const {
  store_.restore(newest.context, store_.floors().floor(place.partition).highest_mark());
  if (!newest.absent()) return true;
  newest.context.join(store_.erased(place.partition));
  return false;
}

// Some changes of an absent key take the absence for a delete, so the key's leaf must first show that no
// record is lost. Every insert may come this way, so a leaf is read for it only once in a boot.
bool Replica::is_absence_unchecked(const Place& place, const RecordHead& newest) const {
  return newest.absent() && !store_.is_leaf_verified(place.leaf) && store_.pending(place) == 0;
}

void Replica::wait_for_read(const Attempt& attempt) {
  read({.place = attempt.place, .deadline = attempt.deadline},
       LatchRead{.key = attempt.place.identity, .last_committed = store_.last_committed()}, attempt.outbox);
}

// The changes of one leaf share its check. Otherwise each insert into a large group would read all of it.
Replica::Step Replica::wait_for_leaf_check(const Attempt& attempt) {
  const Place& place = attempt.place;
  const auto [waiters, is_first] = leaf_waiters_.try_emplace(place.leaf);
  if (is_first) {
    read({.place = place, .deadline = attempt.deadline, .sum_leaf = SumLeaf::kAlways},
         LatchRead{place.identity, place.leaf, store_.last_committed()}, attempt.outbox);
  } else {
    waiters->second.push_back(place.identity);
  }
  return Step::kWaits;
}

void Replica::read(ReadRecord what, std::variant<LatchRead, Get> purpose, MessageOutbox& outbox) {
  what.ticket = ++last_ticket_;
  what.ring_partitions = settings_.placement.partitions;
  std::optional<LeafCheck> leaf_check;
  if (what.sum_leaf != SumLeaf::kNever) leaf_check = store_.begin_leaf_check();
  reads_.emplace(what.ticket, Read{std::move(purpose), leaf_check});
  outbox.send(settings_.self, std::move(what));
}

void Replica::run_latch(const KeyIdentity& key, const StoredRecord* stored, Time now, WallMicros wall_now,
                        MessageOutbox& outbox) {
  const auto latch = latches_.find(key);
  CHECK(latch != latches_.end());
  std::deque<Change>& changes = latch->second.changes;
  while (!changes.empty()) {
    const size_t latched = bytes_of(changes.front());
    if (try_change(changes.front(), stored, now, wall_now, outbox) == Step::kWaits) return;
    latched_bytes_ -= latched;
    changes.pop_front();
    step_bytes_ += kStepBytesOfWaiter;
    if (changes.empty() || !is_step_full()) continue;
    latches_waiting_.emplace(committed_, key);
    return;
  }
  latches_.erase(latch);
}

bool Replica::needs_values(const StampPut& put, const RecordHead& newest) {
  if (put.update != nullptr) return !newest.dots.empty() && needs_present_value(put.update->update);
  return !replaces_all(put.context, newest.dots);
}

void Replica::apply(StampPut& put, const RecordHead& newest, const Record* held, WallMicros wall_now,
                    MessageOutbox& outbox) {
  const StampingLife life{store_.actor(), store_.counter(), store_.highest_time()};
  if (Status status = check_claims(put, life, wall_now); !status.ok())
    return refuse(put, std::move(status), outbox);
  if (newest.context.vector.counter_of(life.actor) > life.counter) {
    return refuse(put, corruption("its record claims writes that this node has yet to make"), outbox);
  }
  if (put.has_client_context && held != nullptr) {
    if (Status status = check_hides_no_update(put.key, *put.context, *held, wall_now / 1000); !status.ok())
      return refuse(put, std::move(status), outbox);
  }
  Record current = held != nullptr ? *held : Record{newest.context, {}};
  PutStamped stamped{.request = put.request};
  std::vector<Version> siblings;
  if (put.update != nullptr) {
    Result<AppliedUpdate> prepared = prepare_update(put, current, store_, wall_now);
    if (!prepared.ok()) return refuse(put, prepared.status(), outbox);
    if (put.update->parts.empty()) {
      stamped.outcome = encode_outcome(prepared->outcome);
    } else {
      stamped.outcomes = encode_outcomes_of_parts(*prepared, put.update->parts);
    }
    if (!prepared->outcome.written)
      return report_unchanged(put, std::move(current), std::move(stamped), outbox);
    siblings = std::move(prepared->siblings);
  }
  const Status room = put.ignore_size_limit
                          ? Status()
                          : check_bucket_room(bucket_sizes_, ring_->description(), put.bucket, put.key);
  const bool compares_values = !room.ok() && put.update != nullptr;
  const uint64_t visible_before = compares_values ? visible_bytes(put.key, current, wall_now / 1000) : 0;
  Record after = put.imported != nullptr ? imported_record(put, std::move(current), store_, wall_now)
                                         : stamped_record(put, std::move(current), store_.next_dot(),
                                                          life.highest_time, wall_now);
  for (Version& sibling : siblings) stamp_sibling(put, std::move(sibling), store_.next_dot(), after);
  shed_closed(store_, put.place.partition, newest.dots, after.context);
  Status fits = check_size(put, newest, after);
  if (fits.ok()) fits = check_group_size(put, newest, after, store_, settings_.leaf_limits);
  if (!room.ok()) {
    const bool enlarges =
        put.kind != VersionKind::kTombstone &&
        content_bytes(put.key, after) > limited_bytes(newest, store_) &&
        (!compares_values || visible_bytes(put.key, after, wall_now / 1000) > visible_before);
    if (enlarges) fits = room;
    if (planted(Plant::kFullBucketRefusesAll)) fits = room;
  }
  if (!fits.ok()) return refuse(put, std::move(fits), outbox);

  EncodedRecord encoded = store_.encoded(put.place, put.key, after);
  if (put.run != 0) {
    runs_.on_stamped(put, *encoded.bytes);
    store_.stage(put.place, std::move(encoded), newest);
    return runs_.end_change(put.run, {}, outbox);
  }
  // Before the own record: the others write while this disk does. A counter that the disk then loses dies
  // with its boot.
  stamped.record = encoded.bytes;
  stamped.context = std::move(after.context);
  stamped.siblings_stay = after.versions.size() > 1;
  outbox.send(settings_.self, std::move(stamped));
  store_.stage(put.place, std::move(encoded), newest);
  if (put.sync) store_.require_sync();
  outbox.staged();
  outbox.send(settings_.self, StampPutAck{put.request, settings_.self, {}});
}

void Replica::report_unchanged(const StampPut& put, Record current, PutStamped stamped,
                               MessageOutbox& outbox) {
  stamped.context = current.context;
  stamped.siblings_stay = true;
  stamped.unchanged = true;
  if (const std::optional<Record> seen = record_to_confirm(*put.update, std::move(current))) {
    if (!within_limits(*seen))
      return refuse(put, too_many_siblings(cat("key ", display_key(put.key), " has too many versions")),
                    outbox);
    stamped.record = store_.encoded(put.place, put.key, *seen).bytes;
  }
  outbox.send(settings_.self, std::move(stamped));
}

void Replica::apply_floors(Merge& merge, RecordHead& newest) {
  const Partition partition = merge.put.place.partition;
  const auto holds = [](const std::vector<Dot>& dots, const Dot& dot) {
    return std::binary_search(dots.begin(), dots.end(), dot);
  };
  for (const Dot& dot : merge.arriving.head.dots) {
    if (holds(newest.dots, dot) || newest.context.covers(dot)) continue;
    if (!store_.floor_covers(partition, dot)) continue;
    newest.context.vector.raise(dot.actor, dot.counter);
    if (!std::exchange(merge.under_floor, true)) ++statistics_.arrivals_under_floor;
  }
  if (merge.put.floor == nullptr) return;
  for (const Dot& dot : newest.dots) {
    CausalContext& theirs = merge.arriving.head.context;
    if (holds(merge.arriving.head.dots, dot) || theirs.covers(dot) || !merge.put.floor->covers(dot)) continue;
    theirs.vector.raise(dot.actor, dot.counter);
    merge.as_it_came = false;
  }
}

bool Replica::needs_values(const Merge& merge, const RecordHead& newest) {
  return effect_of(merge.arriving, newest, merge.put.conflict, merge.put.source) == ArrivalEffect::kNeedsOurs;
}

// Nothing of it is live, and the floor says all that it says.
bool Replica::is_under_floor(Partition partition, const RecordHead& head) const {
  const auto covered = [&](const Dot& dot) { return store_.floor_covers(partition, dot); };
  const std::vector<VersionVector::Entry>& entries = head.context.vector.entries();
  return std::all_of(head.dots.begin(), head.dots.end(), covered) &&
         std::all_of(entries.begin(), entries.end(),
                     [&](const auto& entry) { return covered({entry.actor, entry.counter}); });
}

// What is held has all that arrives, by the floor where not by its own context.
bool Replica::tells_nothing(Merge& merge, const RecordHead& newest) const {
  const RecordHead& theirs = merge.arriving.head;
  const auto known = [&](const Dot& dot) {
    return newest.context.covers(dot) || std::binary_search(newest.dots.begin(), newest.dots.end(), dot);
  };
  const auto stays = [&](const Dot& dot) {
    return !theirs.context.covers(dot) || std::binary_search(theirs.dots.begin(), theirs.dots.end(), dot);
  };
  if (!std::all_of(theirs.dots.begin(), theirs.dots.end(), known)) return false;
  if (!std::all_of(newest.dots.begin(), newest.dots.end(), stays)) return false;
  const Partition partition = merge.put.place.partition;
  // Of two bare contexts both nodes must come to hold the same.
  const bool both_bare = theirs.dots.empty() && merge.onto_bare;
  for (const VersionVector::Entry& entry : theirs.context.vector.entries()) {
    const Dot dot{entry.actor, entry.counter};
    if (newest.context.covers(dot)) continue;
    if (both_bare || !store_.floor_covers(partition, dot)) return false;
    merge.under_floor = true;
  }
  return newest.dots.empty() || newest.context.highest_time >= theirs.context.highest_time;
}

void Replica::apply(Merge& merge, const RecordHead& newest, const Record* held, MessageOutbox& outbox) {
  const ReplicaPut& put = merge.put;
  if (planted(Plant::kRepairOverwrites) && put.source == Source::kReadRepair)
    return stage(merge, {put.record, std::move(merge.arriving.head)}, newest, outbox);
  if (tells_nothing(merge, newest)) return acknowledge_unchanged(merge, outbox);
  if (planted(Plant::kLimitMerges) &&
      group_size_in(store_.leaves(), store_.markers(), store_.expired(), put.place.leaf).keys >
          settings_.leaf_limits.group_keys_max)
    return refuse(merge, too_large("the group is full"), outbox);
  if (Status status = check_space(merge, newest); !status.ok())
    return refuse(merge, std::move(status), outbox);
  const ArrivalEffect effect = effect_of(merge.arriving, newest, put.conflict, put.source);
  if (effect == ArrivalEffect::kReplacesAll && merge.as_it_came) {
    return stage(merge, {put.record, std::move(merge.arriving.head)}, newest, outbox);
  }
  Result<Record> arriving = decode_record(*put.record);
  CHECK(arriving.ok());  // its outline was read
  arriving->context = merge.arriving.head.context;
  const Record merged = effect == ArrivalEffect::kNeedsOurs
                            ? merge_with(*held, std::move(*arriving), put.conflict, put.source)
                            : merge_over(newest, std::move(*arriving), put.conflict, put.source);
  if (!within_limits(merged)) {
    return refuse(
        merge, too_many_siblings(cat("key ", display_key(put.key), " would have too many versions")), outbox);
  }
  stage(merge, store_.encoded(put.place, put.key, merged), newest, outbox);
}

void Replica::stage(const Merge& merge, EncodedRecord record, const RecordHead& newest,
                    MessageOutbox& outbox) {
  const Place& place = merge.put.place;
  if (record.head.content_bytes == 0 && is_under_floor(place.partition, record.head)) {
    erase(place, newest, record.head.context);
  } else {
    store_.stage(place, std::move(record), newest);
  }
  if (merge.put.sync) store_.require_sync();
  outbox.staged();
  if (merge.run != 0) return runs_.end_change(merge.run, {}, outbox);
  if (merge.put.request != 0) {
    outbox.send(merge.from, ReplicaPutAck{merge.put.request, settings_.self, {}, {}});
  }
}

// What expired waits for the skew of the members' clocks too.
void Replica::apply(const EraseRecord& erase, const RecordHead& newest, const Record* held,
                    WallMicros wall_now, MessageOutbox& outbox) {
  if (newest.absent()) return;
  bool is_above_floor = !is_under_floor(erase.place.partition, newest);
  if (planted(Plant::kPurgeAboveFloor)) is_above_floor = false;
  if (planted(Plant::kDueWithoutFloor) && newest.due.kind == DueKind::kTombstone) is_above_floor = false;
  if (is_above_floor) return;
  const uint64_t expired_before_ms = (wall_now - std::min(wall_now, kSkewBoundMicros)) / 1000;
  bool is_live = held != nullptr && held->has_live_value(expired_before_ms);
  if (planted(Plant::kEntryDecides)) is_live = false;
  if (is_live) return;
  // The proposer retires these, because an erased one would let a lower ballot return.
  if (held != nullptr && std::any_of(held->versions.begin(), held->versions.end(), is_proposal)) return;
  this->erase(erase.place, newest, newest.context);
  outbox.staged();
}

bool Replica::is_of_dropped_bucket(const Place& place) const {
  const RingDescription& ring = ring_->description();
  if (ring.last_drop_epoch == 0) return false;
  const std::optional<StorageKeyParts> parts = parse_storage_key(place.storage_key);
  return parts && ring.has_dropped(parts->bucket);
}

void Replica::discard(const EraseRecord& erase, const RecordHead& newest, MessageOutbox& outbox) {
  if (erase.request == 0) return;  // the sweeper asked before the drop, and hasn't checked the ownership
  if (newest.absent()) return refuse(erase, {StatusCode::kNotFound, "it is gone already"}, outbox);
  store_.discard(erase.place, newest);
  outbox.staged();
  outbox.send(settings_.self, ReplicaPutAck{erase.request, settings_.self, {}, {}});
}

// Who has noted what was known before, and reads now, may find it gone.
void Replica::erase(const Place& place, const RecordHead& newest, const CausalContext& context) {
  store_.erase(place, newest, context);
  CausalContext remembered = context;
  for (const Dot& dot : newest.dots) remembered.vector.raise(dot.actor, dot.counter);
  if (const auto noted = noted_.find(place.identity); noted != noted_.end())
    noted->second.erased_meanwhile.join(remembered);
  for (auto& [ticket, scan] : scans_) {
    if (!scan.with_floors) continue;
    if (!std::binary_search(scan.partitions.begin(), scan.partitions.end(), place.partition)) continue;
    if (scan.bounds.is_ahead(place.storage_key, scan.after))
      scan.erased_meanwhile[place.storage_key].join(remembered);
  }
}

// What is held already may still be on its way to the disk, or be there without a sync; a floor too, which
// isn't the key's alone.
void Replica::acknowledge_unchanged(const Merge& merge, MessageOutbox& outbox) {
  const ReplicaPut& put = merge.put;
  if (merge.run != 0) return runs_.end_change(merge.run, {}, outbox);
  if (put.request == 0) return;
  const BatchNumber pending = merge.under_floor ? store_.last_staged() : store_.pending(put.place);
  ReplicaPutAck ack{put.request, settings_.self, {}, {}};
  if (put.sync && (pending != 0 || !store_.is_synced())) {
    store_.require_sync();
    outbox.staged();
    return outbox.send(merge.from, std::move(ack));
  }
  answer(merge.from, pending, std::move(ack), outbox);
}

Status Replica::check_space(const Merge& merge, const RecordHead& newest) const {
  const bool may_wait = merge.put.source == Source::kPut || merge.put.source == Source::kReadRepair;
  if (puts_refused_.empty() || !may_wait) return {};
  for (const Version& version : merge.arriving.versions) {
    if (version.kind == VersionKind::kTombstone || newest.context.covers(version.dot)) continue;
    return out_of_space(cat("key ", display_key(merge.put.key), " is not stored: ", puts_refused_));
  }
  return {};
}

void Replica::refuse(const StampPut& put, Status status, MessageOutbox& outbox) {
  if (put.run != 0) return runs_.end_change(put.run, named(put.key, std::move(status)), outbox);
  outbox.send(settings_.self, StampPutAck{put.request, settings_.self, named(put.key, std::move(status))});
}

void Replica::refuse(const Merge& merge, Status status, MessageOutbox& outbox) {
  if (merge.run != 0) return runs_.end_change(merge.run, named(merge.put.key, std::move(status)), outbox);
  if (merge.put.request == 0) return;
  outbox.send(merge.from,
              ReplicaPutAck{merge.put.request, settings_.self, named(merge.put.key, std::move(status)), {}});
}

void Replica::refuse(const EraseRecord& erase, Status status, MessageOutbox& outbox) {
  if (erase.request == 0) return;
  outbox.send(settings_.self, ReplicaPutAck{erase.request, settings_.self, std::move(status), {}});
}

void Replica::refuse(const KeyStep& step, Status status, MessageOutbox& outbox) {
  step.refuse(named(step.key, std::move(status)), outbox);
}

void Replica::refuse_change(const Change& change, const Status& status, MessageOutbox& outbox) {
  std::visit([&](const auto& body) { refuse(body, status, outbox); }, change);
}

void Replica::on(RecordRead read, Moment moment, MessageOutbox& outbox) {
  const auto at = reads_.find(read.ticket);
  if (at == reads_.end()) return;
  std::variant<LatchRead, Get> purpose = std::move(at->second.purpose);
  if (const std::optional<LeafCheck>& check = at->second.leaf_check) {
    statistics_.leaf_reads += read.sums.size();
    if (Status status = store_.finish_leaf_check(*check, read.sums); !status.ok())
      read.status = std::move(status);
  }
  reads_.erase(at);
  if (Get* get = std::get_if<Get>(&purpose)) {
    if (!get->hints_unread.empty()) return on_hint_read(std::move(*get), read, outbox);
    return on_record_read(std::move(*get), std::move(read), outbox);
  }
  const LatchRead& latch = std::get<LatchRead>(purpose);
  std::vector<KeyIdentity> waiters;
  if (latch.checked_leaf) waiters = std::move(leaf_waiters_.extract(*latch.checked_leaf).mapped());
  on_latch_read(latch, std::move(read), moment, outbox);
  for (const KeyIdentity& key : waiters) run_latch(key, nullptr, moment.now, moment.wall_now, outbox);
}

// An update may write nothing, and the next one must not read a large record from the disk again.
void Replica::on_latch_read(const LatchRead& latch, RecordRead&& read, Moment moment, MessageOutbox& outbox) {
  std::deque<Change>& changes = latches_.at(latch.key).changes;
  if (!read.status.ok() && !changes.empty()) {
    refuse_change(changes.front(), read.status, outbox);
    latched_bytes_ -= bytes_of(changes.front());
    changes.pop_front();
  }
  if (!read.status.ok()) return run_latch(latch.key, nullptr, moment.now, moment.wall_now, outbox);
  StoredRecord stored(std::move(read.bytes));
  const auto* put = changes.empty() ? nullptr : std::get_if<StampPut>(&changes.front());
  if (put != nullptr && put->update != nullptr && is_large_record(stored.bytes()))
    store_.remember(put->place, stored, RecordStore::Wanted::kRecord, latch.last_committed);
  run_latch(latch.key, &stored, moment.now, moment.wall_now, outbox);
}

void Replica::on_committed(BatchNumber batch, Time now, WallMicros wall_now, MessageOutbox& outbox) {
  committed_ = batch;
  resume({now, wall_now}, outbox);
}

bool Replica::has_backlog() const {
  const auto is_due = [this](const auto& waiting) {
    return !waiting.empty() && waiting.begin()->first <= committed_;
  };
  return is_due(gets_waiting_) || is_due(answers_waiting_) || is_due(latches_waiting_);
}

// Readers first: what a latch stages would hold back their answers. The latches have a step's bytes for
// themselves, so that readers can't starve them.
void Replica::resume(Moment moment, MessageOutbox& outbox) {
  let_readers_go(committed_, outbox);
  const size_t bytes_of_readers = std::exchange(step_bytes_, 0);
  while (!is_step_full() && !latches_waiting_.empty() && latches_waiting_.begin()->first <= committed_) {
    const KeyIdentity key = latches_waiting_.begin()->second;
    latches_waiting_.erase(latches_waiting_.begin());
    run_latch(key, nullptr, moment.now, moment.wall_now, outbox);
  }
  step_bytes_ += bytes_of_readers;
}

}  // namespace ringkv
