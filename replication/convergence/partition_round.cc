#include "replication/convergence/partition_round.h"

#include <algorithm>
#include <utility>

#include "base/plants.h"
#include "base/text.h"
#include "replication/protocol/large_records.h"
#include "storage/record/record_codec.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

// More than writes under way can explain: this node is behind, and waits for nothing.
constexpr size_t kFewLeaves = 16;
constexpr Duration kBusyPause = std::chrono::milliseconds(200);
// Of what is pulled together: so much is listed here, and held in memory.
constexpr uint64_t kKeysAtOnce = 4096;
constexpr uint64_t kBytesAtOnce = uint64_t{8} << 20;
constexpr size_t kFetchedAtOnce = 1000;
constexpr size_t kFetchedKeyBytesMax = size_t{256} << 10;

// A life that was closed meanwhile isn't in the floor any more.
bool still_claims(const RoundSlice& slice, const Floor& before) {
  return std::all_of(before.vector.entries().begin(), before.vector.entries().end(), [&](const auto& entry) {
    return slice.floor.covers({entry.actor, entry.counter}) ||
           std::binary_search(slice.closed.begin(), slice.closed.end(), entry.actor);
  });
}

// A round ignores such a record on both sides. Each node erases its own (bucket_eraser.h).
bool is_in_dropped_bucket(const RingView& view, std::string_view storage_key) {
  const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
  return parts && view.ring().description().has_dropped(parts->bucket);
}

}  // namespace

Leaf PartitionRound::own_leaf(uint32_t leaf) const {
  return environment_.store.leaves().at(partition_ * kLeavesPerPartition + leaf);
}

void PartitionRound::start(Moment moment, MessageOutbox& outbox) {
  heard_at_ = moment.now;
  question_ = environment_.next_number();
  outbox.send(source_, RoundOpen{.round = question_,
                                 .partition = partition_,
                                 .hash = environment_.store.leaves().partition_hash(partition_),
                                 .limited = environment_.needs_claims(partition_)});
}

// The source's side is of one moment. Whatever is equal to it here, at any moment from when this node asked,
// holds what the source had then: states only grow.
bool PartitionRound::on(RoundLeaves& leaves, Moment moment, MessageOutbox& outbox) {
  if (question_ == 0 || leaves.round != question_) return false;
  question_ = 0;
  heard_at_ = moment.now;
  if (!leaves.status.ok()) {
    fail(std::move(leaves.status));
    return true;
  }
  leaves.floor.vector.read_marks_by(&environment_.store.retired());
  claims_ = {std::move(leaves.floor), std::move(leaves.closed)};
  erased_ = std::move(leaves.erased);
  tail_ = std::move(leaves.tail);
  source_is_whole_ = leaves.whole;
  if (planted(Plant::kFloorBeforeRecords))
    environment_.store.raise_floor(partition_, claims_.floor, erased_, claims_.closed);
  if (leaves.equal) {
    if (!wanted_.empty()) claim_only_wanted();
    finish();
    return true;
  }
  compare(leaves.leaves);
  const Duration round_trip = environment_.view.round_trip(source_);
  if (to_pull_.empty()) {
    finish();
  } else if (to_pull_.size() <= kFewLeaves || round_trip > Duration::zero()) {
    pauses_until_ = moment.now + kSecondLook + round_trip;
  } else {
    begin_pull(moment, outbox);
  }
  return true;
}

void PartitionRound::compare(const std::vector<RoundLeaves::LeafDigest>& digests) {
  LeafPage theirs{};
  for (const RoundLeaves::LeafDigest& digest : digests) theirs[digest.leaf] = digest.value;
  // As a joiner: where it has nothing, it supersedes nothing either.
  const bool claims_nothing = claims_.floor.vector.empty() && claims_.closed.empty();
  for (uint32_t leaf = 0; leaf < kLeavesPerPartition; ++leaf) {
    const Leaf own = own_leaf(leaf);
    if (theirs[leaf].hash == own.hash || (claims_nothing && theirs[leaf] == Leaf())) continue;
    to_pull_[leaf] = theirs[leaf];
    largest_leaf_bytes_ = std::max<uint64_t>(largest_leaf_bytes_, theirs[leaf].bytes);
    if (source_is_whole_ || own.keys <= theirs[leaf].keys) continue;
    counts_.keys_ahead += own.keys - theirs[leaf].keys;
    counts_.bytes_ahead += own.bytes;
  }
}

// The source stops adding to an answer once it is full, so its last record or leaf may go beyond that.
uint64_t PartitionRound::answer_bytes_max() const {
  return RangeStep().bytes_max + std::min<uint64_t>(largest_leaf_bytes_, kSentRecordBytesMax);
}

void PartitionRound::resume(Moment moment, MessageOutbox& outbox) {
  was_resumed_ = true;
  pauses_until_.reset();
  heard_at_ = moment.now;
  std::erase_if(to_pull_,
                [&](const auto& theirs) { return theirs.second.hash == own_leaf(theirs.first).hash; });
  begin_pull(moment, outbox);
}

void PartitionRound::begin_pull(Moment moment, MessageOutbox& outbox) {
  environment_.statistics.leaves_opened += to_pull_.size();
  if (to_pull_.empty()) return finish();
  for (const auto& [leaf, theirs] : to_pull_) {
    const Leaf own = own_leaf(leaf);
    lacking_[leaf] = may_lack_keys_only(own, theirs);
    surplus_[leaf] = may_lack_keys_only(theirs, own);
    // A node that refuses puts can't fetch the records to see which side is behind, but it is likely to be.
    if (theirs.keys > own.keys || (source_is_whole_ && !environment_.puts_refused.empty())) note_missing();
  }
  advance(moment, outbox);
}

void PartitionRound::pull_leaves(Moment moment, MessageOutbox& outbox) {
  if (to_pull_.empty()) return finish();
  pulled_.reset();
  pulled_with_records_.reset();
  uint64_t keys = 0;
  uint64_t bytes = 0;
  while (!to_pull_.empty() && keys < kKeysAtOnce && bytes < kBytesAtOnce) {
    const auto [leaf, theirs] = *to_pull_.begin();
    to_pull_.erase(to_pull_.begin());
    const Leaf own = own_leaf(leaf);
    keys += own.keys + theirs.keys;
    bytes += theirs.bytes;
    pulled_.set(leaf);
    pulled_with_records_[leaf] = wants_records(own, theirs);
  }
  list_own(outbox);
  advance(moment, outbox);
}

// ---- What is held here

// What is staged counts too, and is on disk once it is committed.
void PartitionRound::list_own(MessageOutbox& outbox) {
  if (window_.is_first()) charge_for(pulled_ | surplus_);
  own_position_ = window_.after();
  own_listed_ = false;
  own_waits_for_ = environment_.store.last_staged();
  if (own_waits_for_ == 0) read_own(outbox);
}

void PartitionRound::on_committed(BatchNumber batch, MessageOutbox& outbox) {
  if (own_waits_for_ == 0 || batch < own_waits_for_ || ended_) return;
  own_waits_for_ = 0;
  read_own(outbox);
}

void PartitionRound::read_own(MessageOutbox& outbox) {
  own_ticket_ = environment_.next_number();
  outbox.send(environment_.settings.self, ReadRange{own_ticket_, own_step()});
}

RangeStep PartitionRound::own_step() const {
  RangeStep step{.partition = partition_,
                 .ring_partitions = environment_.view.ring().partitions(),
                 .leaves = pulled_,
                 .after = own_position_,
                 .records = false};
  for (const auto& [leaf, theirs] : to_pull_) {
    if (surplus_[leaf]) step.leaves_elsewhere.push_back({static_cast<uint8_t>(leaf), theirs.hash});
  }
  if (surplus_.none()) step.entries_max = window_records() - window_.records().size();
  return step;
}

// This node has listed its records in the window. Both nodes read each of them.
void PartitionRound::begin_window() {
  if (planted(Plant::kDropOutsideWindow) && !window_.is_last())
    window_.end_with(window_.records().begin()->first);
  const LeafSet leaves = pulled_ & window_.leaves();
  with_records_ = leaves & pulled_with_records_;
  keys_only_ = leaves & ~pulled_with_records_;
  if (window_.is_only()) return;
  ++environment_.statistics.windows;
  counts_.keys_in_windows += window_.records().size();
  environment_.pace.charge_comparison(
      {.seeks = 1, .records = 2 * window_.records().size(), .bytes = window_.bytes()});
}

bool PartitionRound::on(RangeRead& read, Moment moment, MessageOutbox& outbox) {
  if (own_ticket_ == 0 || read.ticket != own_ticket_) return false;
  own_ticket_ = 0;
  heard_at_ = moment.now;
  if (!read.status.ok()) {
    fail(std::move(read.status));
    return true;
  }
  const bool is_surplus = surplus_.any();
  keep_own(read.slice);
  own_position_ = std::move(read.slice.last);
  own_listed_ = read.slice.at_end;
  if (!is_surplus && !own_listed_ && window_.is_full(window_records())) {
    window_.end_with(own_position_);
    own_listed_ = true;
  }
  if (!is_surplus && own_listed_) begin_window();
  for (const LeafAnswer& answer : read.slice.answered) surplus_.reset(answer.leaf);
  std::erase_if(to_pull_, [&](const auto& theirs) { return read.slice.told[theirs.first]; });
  if (!own_listed_) read_own(outbox);
  advance(moment, outbox);
  return true;
}

// Of what the source hasn't only that is of interest which it has let go.
void PartitionRound::keep_own(RangeSlice& slice) {
  const bool is_surplus = surplus_.any();
  for (RangeEntry& entry : slice.entries) {
    RecordHead& head = entry.head;
    environment_.store.restore(head.context);
    OwnKey own{std::move(head.dots), std::move(head.context), head.transient};
    if (is_surplus && gone_dots(own, {}, claims_).empty()) continue;
    window_.add(std::move(entry.storage_key), {std::move(own), head.hash}, head.content_bytes);
  }
}

// ---- What the source lists

// One thing at a time: what the source can tell to be lacking; what is only here; then of the leaves that
// differ still the own list, what the source sends with records, its keys, what is lacking of those.
void PartitionRound::advance(Moment moment, MessageOutbox& outbox) {
  if (ended_ || !own_listed_ || question_ != 0 || ask_again_at_ || put_ != 0) return;
  if (must_wait(moment.now)) return;
  // The source may have far more keys in the window than this node, so the listing pauses for their fetch.
  if (walk_ == Walk::kKeysOnly && to_fetch_.size() >= window_records()) walk_ = Walk::kFetch;
  if (walk_ != Walk::kNone) return ask(outbox);
  if (lacking_.any()) return begin(Walk::kLacking, outbox);
  drop_equal_leaves();
  if (surplus_.any()) return list_own(outbox);
  if (with_records_.any()) return begin(Walk::kWithRecords, outbox);
  if (keys_only_.any()) return begin(Walk::kKeysOnly, outbox);
  if (!to_fetch_.empty()) return begin(Walk::kFetch, outbox);
  drop_unlisted(moment, outbox);
  if (put_ != 0 || ended_) return;
  window_.move_on();
  if (window_.is_first()) return pull_leaves(moment, outbox);
  list_own(outbox);
}

// For its turn: transfers have a pace.
bool PartitionRound::must_wait(Time now) {
  if (environment_.pace.may_ask(now)) return false;
  heard_at_ = now;
  ask_again_at_ = environment_.pace.may_ask_at(now);
  return true;
}

// Counts the keys that are here. Those that only the source has are charged when their records arrive.
void PartitionRound::charge_for(const LeafSet& leaves) {
  DiskWork work;
  for (uint32_t leaf = 0; leaf < kLeavesPerPartition; ++leaf) {
    if (!leaves[leaf]) continue;
    const Leaf own = own_leaf(leaf);
    if (own != Leaf()) work += {.seeks = 1, .records = own.keys, .bytes = own.bytes};
  }
  // A source that is being filled has little to give, and needs the disks and the link for itself.
  if (!source_is_whole_) work.bytes *= 2;
  environment_.pace.charge_comparison(work);
}

void PartitionRound::begin(Walk walk, MessageOutbox& outbox) {
  if (walk == Walk::kLacking) charge_for(lacking_);
  if (walk == Walk::kKeysOnly && window_.is_only()) charge_for(keys_only_);
  walk_ = walk;
  walk_position_ = window_.after();
  if (planted(Plant::kWindowGap) && !window_.is_first() && !window_.records().empty()) {
    walk_position_ = window_.records().begin()->first;
    window_.records().begin()->second.listed = true;
  }
  ask(outbox);
}

void PartitionRound::ask(MessageOutbox& outbox) {
  if (!environment_.puts_refused.empty()) return fail(out_of_space(environment_.puts_refused));
  question_ = environment_.next_number();
  reserved_ = environment_.pace.reserve();
  RoundWalk asked{.round = question_, .partition = partition_};
  asked.records = walk_ != Walk::kKeysOnly;
  if (walk_ == Walk::kFetch) {
    size_t bytes = 0;
    for (const std::string& key : to_fetch_) {
      bytes += key.size();
      if (asked.storage_keys.size() == kFetchedAtOnce) break;
      if (bytes > kFetchedKeyBytesMax && !asked.storage_keys.empty()) break;
      asked.storage_keys.push_back(key);
    }
    fetching_ = asked.storage_keys.size();
  } else if (walk_ == Walk::kLacking) {
    for (uint32_t leaf = 0; leaf < kLeavesPerPartition; ++leaf) {
      if (lacking_[leaf]) asked.lacking.push_back({static_cast<uint8_t>(leaf), own_leaf(leaf).hash});
    }
  } else {
    asked.leaves = walked_leaves();
    asked.after = walk_position_;
    asked.through = window_.through();
    if (!window_.is_only() && walk_position_ == window_.after())
      asked.known = window_.digest_in(asked.leaves);
  }
  outbox.send(source_, std::move(asked));
}

bool PartitionRound::on(RoundSlice& slice, Moment moment, MessageOutbox& outbox) {
  if (question_ == 0 || slice.round != question_) return false;
  question_ = 0;
  settle(slice);
  slice.floor.vector.read_marks_by(&environment_.store.retired());
  if (slice.status.code() == StatusCode::kOverloaded) {
    ask_again_at_ = moment.now + kBusyPause;
    return true;
  }
  heard_at_ = moment.now;
  if (!slice.status.ok()) {
    fail(std::move(slice.status));
  } else if (!still_claims(slice, claims_.floor)) {
    fail(unavailable("has lost data during the comparison"));
  } else {
    take(slice, moment, outbox);
    go_behind(slice);
    advance(moment, outbox);
  }
  return true;
}

void PartitionRound::settle(const RoundSlice& slice) {
  uint64_t bytes = 0;
  uint64_t records = 0;
  for (const RoundSlice::Entry& entry : slice.entries) {
    if (entry.record == nullptr) continue;
    ++records;
    bytes += entry.record->size();
  }
  environment_.pace.settle(std::exchange(reserved_, 0), bytes, records);
}

void PartitionRound::take(RoundSlice& slice, Moment moment, MessageOutbox& outbox) {
  const SourceClaims claims{slice.floor, std::move(slice.closed)};
  const auto floor = std::make_shared<const Floor>(std::move(slice.floor));
  for (RoundSlice::Entry& entry : slice.entries) {
    if (ended_) return;
    take(entry, floor, claims);
  }
  send_puts(moment, outbox);
}

void PartitionRound::take(RoundSlice::Entry& entry, const std::shared_ptr<const Floor>& floor,
                          const SourceClaims& claims) {
  if (is_in_dropped_bucket(environment_.view, entry.storage_key)) return;
  const auto held = window_.records().find(entry.storage_key);
  const bool is_held = held != window_.records().end();
  if (is_held) held->second.listed = true;
  const OwnKey* own = is_held ? &held->second.own : nullptr;
  if (entry.dots.empty()) return take_bare(entry, own, floor, claims);
  if (walk_ != Walk::kFetch) {
    const Difference difference = difference_of(entry.dots, own, claims, [this](const Dot& dot) {
      return environment_.store.floor_covers(partition_, dot);
    });
    if (difference == Difference::kNone) return;
    // That a tombstone is gone there is no news.
    if (difference == Difference::kLacking || !own->transient) count_difference();
  }
  if (entry.record == nullptr) return to_fetch_.push_back(std::move(entry.storage_key));
  count_received(entry.record->size());
  if (planted(Plant::kForgetReceived)) return;
  const std::vector<Dot> gone = own == nullptr ? std::vector<Dot>() : gone_dots(*own, entry.dots, claims);
  put(entry.storage_key, std::move(entry.record), floor_for(gone, floor));
}

// At once, whatever becomes of the pull: who looks at the figures sees it happen.
void PartitionRound::count_difference() {
  ++counts_.differences;
  ++environment_.statistics.differences;
  note_missing();
}

void PartitionRound::note_missing() {
  if (wanted_.empty()) environment_.missing.on_found(source_, partition_, heard_at_);
}

void PartitionRound::count_received(size_t bytes) {
  ++counts_.keys;
  counts_.bytes += bytes;
  ++environment_.statistics.keys_received;
  environment_.statistics.bytes_received += bytes;
}

// Only the source's copy knows what it supersedes: there is no telling by its dots.
void PartitionRound::take_bare(RoundSlice::Entry& entry, const OwnKey* own,
                               const std::shared_ptr<const Floor>& floor, const SourceClaims& claims) {
  if (entry.record == nullptr) return fail(corruption("has sent neither versions nor a context"));
  Result<RecordHead> head = decode_record_head(*entry.record);
  if (!head.ok()) return fail(head.status());
  head->context.vector.read_marks_by(&environment_.store.retired());
  const Difference difference = bare_difference_of(head->context, own, claims, [this](const Dot& dot) {
    return environment_.store.floor_covers(partition_, dot);
  });
  if (difference == Difference::kNone) return;
  // What it lacks is no value and no tombstone.
  if (difference == Difference::kSuperseded && !own->transient) count_difference();
  const std::vector<Dot> gone = own == nullptr ? std::vector<Dot>() : gone_dots(*own, {}, claims);
  put(entry.storage_key, std::move(entry.record), floor_for(gone, floor));
}

void PartitionRound::go_behind(RoundSlice& slice) {
  if (walk_ == Walk::kFetch) {
    // What was asked for and isn't there has gone there since it was listed: the next round sees that.
    size_t seen = fetching_;
    if (!slice.at_end) {
      seen = 0;
      while (seen < fetching_ && to_fetch_[seen++] != slice.last) {
      }
    }
    to_fetch_.erase(to_fetch_.begin(), to_fetch_.begin() + static_cast<ptrdiff_t>(seen));
    if (to_fetch_.empty()) walk_ = keys_only_.any() ? Walk::kKeysOnly : Walk::kNone;
  } else if (walk_ == Walk::kLacking) {
    note_answered(slice);
  } else if (slice.at_end) {
    if (slice.equal) {
      ++environment_.statistics.windows_equal;
      window_.mark_listed(walked_leaves());
    }
    walked_leaves().reset();
    walk_ = Walk::kNone;
  } else {
    walk_position_ = std::move(slice.last);
  }
}

void PartitionRound::note_answered(const RoundSlice& slice) {
  for (const LeafAnswer& answer : slice.answered) {
    if (!lacking_[answer.leaf]) return fail(corruption("has answered for a leaf that wasn't asked for"));
    lacking_.reset(answer.leaf);
    answered_.push_back(answer);
  }
  if (slice.at_end || slice.answered.empty()) lacking_.reset();
  if (lacking_.none()) walk_ = Walk::kNone;
}

// Once what came is staged here. What is equal to what the source has now holds all that it had when its
// leaves were read. Of a leaf that was too large for an answer nothing is known.
void PartitionRound::drop_equal_leaves() {
  for (const LeafAnswer& there : std::exchange(answered_, {})) {
    if (there.hash && own_leaf(there.leaf).hash == *there.hash) to_pull_.erase(there.leaf);
  }
}

void PartitionRound::drop_unlisted(Moment moment, MessageOutbox& outbox) {
  for (const auto& [storage_key, held] : std::exchange(window_.records(), {})) {
    if (held.listed || is_in_dropped_bucket(environment_.view, storage_key)) continue;
    const std::vector<Dot> gone = gone_dots(held.own, {}, claims_);
    if (gone.empty()) continue;
    if (!held.own.transient) count_difference();
    auto bytes = std::make_shared<std::string>();
    encode_record(Record{context_over(gone, held.own), {}}, {}, 0, *bytes);
    put(storage_key, std::move(bytes), nullptr);
  }
  send_puts(moment, outbox);
}

// ---- What changes here

void PartitionRound::put(std::string_view storage_key, SharedBytes record,
                         std::shared_ptr<const Floor> floor) {
  const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
  const BucketDescription* bucket =
      parts ? environment_.view.ring().description().find_stored_bucket(parts->bucket) : nullptr;
  if (bucket == nullptr) return fail(corruption("has sent a record of an unknown bucket"));
  to_put_.push_back({.place = environment_.view.place(parts->bucket, parts->key),
                     .key = std::string(parts->key),
                     .record = std::move(record),
                     .conflict = conflict_of(*bucket),
                     .floor = std::move(floor)});
}

void PartitionRound::send_puts(Moment moment, MessageOutbox& outbox) {
  if (to_put_.empty()) return;
  put_ = environment_.next_number();
  outbox.send(environment_.settings.self,
              TransferPut{put_, std::exchange(to_put_, {}), moment.now + kPatience});
}

bool PartitionRound::on(const ReplicaPutAck& ack, Moment moment, MessageOutbox& outbox) {
  if (put_ == 0 || ack.request != put_) return false;
  put_ = 0;
  heard_at_ = moment.now;
  if (ack.status.ok()) {
    advance(moment, outbox);
  } else {
    fail(ack.status);
  }
  return true;
}

// What the floor covers goes into the context of every write from then on, and all owners would have to ask
// for that.
void PartitionRound::claim_only_wanted() {
  const auto wanted_of = [this](const VersionVector& claimed) {
    VersionVector both;
    for (const VersionVector::Entry& entry : wanted_.entries())
      both.raise(entry.actor, std::min(entry.counter, claimed.counter_of(entry.actor)));
    return both;
  };
  claims_ = {Floor{.vector = wanted_of(claims_.floor.vector)}, {}};
  erased_ = {};
  tail_.up_to = wanted_of(tail_.up_to);
}

// Behind all records that it speaks of.
void PartitionRound::finish() {
  if (std::exchange(ended_, true)) return;
  environment_.store.raise_floor(partition_, claims_.floor, erased_, claims_.closed);
  environment_.store.extend_floor(partition_, tail_);
  environment_.floors_raised = true;
}

void PartitionRound::fail(Status why) {
  if (std::exchange(ended_, true)) return;
  give_up();
  status_ = std::move(why);
}

void PartitionRound::give_up() { environment_.pace.give_back(std::exchange(reserved_, 0)); }

void PartitionRound::tick(Moment moment, Time patient_until, MessageOutbox& outbox) {
  if (ended_ || pauses()) return;
  if (moment.now >= std::max(heard_at_ + kPatience, patient_until))
    return fail(unavailable("has been silent for too long"));
  if (!ask_again_at_ || moment.now < *ask_again_at_) return;
  ask_again_at_.reset();
  advance(moment, outbox);
}

}  // namespace ringkv
