// How a replica answers reads: of one key, and of a step of a walk.

#include <algorithm>
#include <functional>
#include <utility>

#include "base/check.h"
#include "base/limits.h"
#include "base/plants.h"
#include "base/ring/stored_bucket.h"
#include "base/text.h"
#include "replication/protocol/large_records.h"
#include "replication/replica/excerpt.h"
#include "replication/replica/replica.h"
#include "storage/fingerprints.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

constexpr size_t kScanFilledBytesMax = size_t{4} << 20;

constexpr size_t kScanRecordsMax = 10'000;
constexpr size_t kScanSeeksMax = 4096;  // of one step
constexpr size_t kHintsReadMax = 8;     // of one key, from the disk

RecordStore::Wanted wanted_by(const ReplicaGet& get) {
  return get.digest && !get.with_floor ? RecordStore::Wanted::kHead : RecordStore::Wanted::kRecord;
}

bool is_ascending(const std::vector<Partition>& partitions) {
  return std::adjacent_find(partitions.begin(), partitions.end(), std::greater_equal()) == partitions.end();
}

// Its context, and the hash that stands for its versions.
ReplicaGetReply digest_reply(RecordHead head) {
  ReplicaGetReply reply;
  reply.digest = true;
  if (!head.dots.empty()) reply.hash = head.hash;
  reply.typed = head.typed;
  reply.voted = head.voted;
  reply.record.context = std::move(head.context);
  return reply;
}

// Keys that the walk may have found gone, by what is remembered of them.
void add_erased(std::map<std::string, CausalContext> erased, const ScanBounds& bounds,
                ReplicaScanReply& reply) {
  if (erased.empty()) return;
  std::vector<ReplicaScanReply::Entry>& entries = reply.entries;
  for (const ReplicaScanReply::Entry& entry : entries) erased.erase(std::string(entry.storage_key));
  for (auto& [storage_key, context] : erased) {
    if (!reply.at_end && bounds.precedes(reply.last, storage_key)) continue;
    std::string bytes;
    encode_record({std::move(context), {}}, {}, 0, bytes);
    entries.push_back({reply.arena.keep(storage_key), reply.arena.keep(bytes)});
  }
  std::sort(entries.begin(), entries.end(), [&bounds](const auto& a, const auto& b) {
    return bounds.precedes(a.storage_key, b.storage_key);
  });
}

Result<ReplicaGetReply> reply_from(const StoredRecord& stored, bool digest) {
  const std::string_view bytes = stored.bytes();
  if (bytes.empty()) return digest ? digest_reply({}) : ReplicaGetReply();
  if (digest) {
    Result<RecordHead> head = decode_record_head(bytes);
    if (!head.ok()) return head.status();
    return digest_reply(std::move(*head));
  }
  ReplicaGetReply reply;
  Result<Record> record = stored.decode(reply.hash);
  if (!record.ok()) return record.status();
  reply.record = std::move(*record);
  if (reply.record.versions.empty()) reply.hash = {};
  return reply;
}

}  // namespace

Status Replica::not_whole() const {
  if (settings_.damage.empty())
    return unavailable("is still catching up and serves no reads yet (see `kvctl transfers`)");
  return unavailable(cat("is still catching up: it has lost ", settings_.damage,
                         " and is fetching that data from the other owners. If they are gone, `kvctl repair "
                         "--accept-loss` serves what is left"));
}

void Replica::on(NodeId from, ReplicaGet&& get, Moment moment, MessageOutbox& outbox) {
  if (from != settings_.self) get.place = place_of(settings_.placement, get.bucket, get.key);
  Get waiting{from, std::move(get), {}};
  const ReplicaGet& asked = waiting.get;
  Status refusal = check_key(asked.key);
  if (refusal.ok() && !asked.inspect) refusal = check_owned(asked.place, asked.key);
  if (refusal.ok() && moment.now >= asked.deadline) {
    refusal = unavailable(cat("key ", display_key(asked.key), ": timed out before it was read"));
  }
  bool is_whole = wholeness_.is_whole(asked.place.partition);
  if (planted(Plant::kReadUnwhole)) is_whole = true;
  if (refusal.ok() && !is_whole && !asked.inspect) refusal = not_whole();
  if (refusal.ok() && reads_.size() + gets_waiting_.size() >= settings_.reads_max) {
    refusal = overloaded(cat(reads_.size() + gets_waiting_.size(), " reads wait for the disk"));
  }
  if (!refusal.ok()) return answer(waiting, refusal, {}, outbox);

  if (asked.inspect) find_hints(waiting);
  begin(std::move(waiting), outbox);
}

void Replica::begin(Get&& waiting, MessageOutbox& outbox) {
  const ReplicaGet& asked = waiting.get;
  if (!waiting.hints_unread.empty()) {
    const NodeId intended = waiting.hints_unread.back();
    return read({.place = asked.place, .deadline = asked.deadline, .hint_for = intended}, waiting, outbox);
  }
  waiting.mark = store_.committed_marks()[asked.place.partition];
  if (asked.with_floor) {
    waiting.floor = store_.floor(asked.place.partition).vector;
    waiting.closed = store_.closed(asked.place.partition);
    waiting.floor_noted = true;
    waiting.unaudited = skips_audit(asked);
    ++noted_[asked.place.identity].count;
    if (const BatchNumber batch = store_.last_staged(); batch != 0) {
      gets_waiting_.emplace(batch, WaitingGet{std::move(waiting), std::nullopt});
      return;
    }
  }
  if (const BatchNumber batch = wholeness_.readable_after(asked.place.partition);
      batch > store_.last_committed()) {
    gets_waiting_.emplace(batch, WaitingGet{std::move(waiting), std::nullopt});
    return;
  }
  answer_or_read(std::move(waiting), outbox);
}

// A leaf's count leaves out tombstones, so any leaf of an ordered bucket's key may be large.
//
// The first check of a leaf in a boot is never skipped. An older record that has come back gets a context
// that covers all earlier boots, so it would overrule the version that was lost even without the floor.
bool Replica::skips_audit(const ReplicaGet& get) const {
  if (!get.may_skip_audit || get.inspect || !store_.is_leaf_verified(get.place.leaf)) return false;
  return bucket_separator(get.bucket) ||
         store_.leaves().at(get.place.leaf).keys > settings_.leaf_limits.window_records;
}

// The step's ranges must be whole leaves. Other leaves are not read, so they need no check.
bool Replica::skips_audit(const ScanStep& step) const {
  const uint32_t partitions = settings_.placement.partitions;
  if (const std::optional<Token> group = step.bounds.only_token(); group && bucket_separator(step.bucket))
    return store_.is_leaf_verified(leaf_of(*group, partitions));
  bool may_be_large = bucket_separator(step.bucket).has_value();
  for (const Partition partition : step.partitions) {
    may_be_large = may_be_large || has_large_leaf(store_.leaves(), partition, settings_.leaf_limits);
    for (LeafId leaf = partition * kLeavesPerPartition; leaf / kLeavesPerPartition == partition; ++leaf) {
      const bool is_read =
          contains_token(step.ranges, first_token_of(leaf, partitions * kLeavesPerPartition));
      if (is_read && !store_.is_leaf_verified(leaf)) return false;
    }
  }
  return may_be_large;
}

// Only an answer with a floor can overrule another owner's version. An absence is checked every time. A
// record that is there may be an older one that has come back, which is checked once in a boot.
SumLeaf Replica::leaf_check_for(const Get& get) const {
  const LeafId leaf = get.get.place.leaf;
  if (!get.floor_noted || get.unaudited || get.get.inspect || store_.leaves().at(leaf) == Leaf())
    return SumLeaf::kNever;
  return store_.is_leaf_verified(leaf) ? SumLeaf::kIfAbsent : SumLeaf::kAlways;
}

BatchNumber Replica::batch_before_get(const Place& place) const {
  if (planted(Plant::kReadUncommitted)) return 0;
  return store_.being_written(place);
}

std::optional<OwnCopy> Replica::read_at_once(const Place& place, bool is_part_of_step) {
  if (is_part_of_step && is_step_full()) return std::nullopt;
  if (!check_owned(place, "").ok() || !wholeness_.is_whole(place.partition) ||
      wholeness_.readable_after(place.partition) > store_.last_committed() || batch_before_get(place) != 0)
    return std::nullopt;
  StoredRecord stored;
  const Result<Lookup> found = store_.read_cached(place, stored);
  if (!found.ok() || *found == Lookup::kWouldBlock) return std::nullopt;
  Result<Record> record = *found == Lookup::kAbsent ? Record() : stored.decode();
  if (!record.ok()) return std::nullopt;
  std::optional<OwnCopy> copy(
      {*std::move(record), store_.committed_marks()[place.partition], stored.bytes().size()});
  store_.restore(copy->record.context, copy->mark);
  if (is_part_of_step) step_bytes_ += copy->stored_bytes;
  return copy;
}

void Replica::answer_or_read(Get&& waiting, MessageOutbox& outbox) {
  const ReplicaGet& asked = waiting.get;
  if (is_step_full()) {
    gets_waiting_.emplace(committed_, WaitingGet{std::move(waiting), std::nullopt});
    return;
  }
  if (const BatchNumber batch = batch_before_get(asked.place); batch != 0) {
    gets_waiting_.emplace(batch, WaitingGet{std::move(waiting), std::nullopt});
    return;
  }
  if (wanted_by(asked) == RecordStore::Wanted::kHead && answered_from_memory(waiting, outbox)) return;
  StoredRecord stored;
  const Result<Lookup> found = store_.read_cached(asked.place, stored, wanted_by(asked));
  if (!found.ok()) return answer(waiting, found.status(), {}, outbox);
  SumLeaf sum_leaf = leaf_check_for(waiting);
  if (sum_leaf == SumLeaf::kIfAbsent && *found == Lookup::kAbsent) sum_leaf = SumLeaf::kAlways;
  if (*found != Lookup::kWouldBlock && sum_leaf != SumLeaf::kAlways)
    return answer(waiting, {}, stored, outbox);
  waiting.last_committed = store_.last_committed();
  ReadRecord what{.place = asked.place, .deadline = asked.deadline, .sum_leaf = sum_leaf};
  read(std::move(what), std::move(waiting), outbox);
}

// The worker may have seen what is being written now and isn't synced yet: the answer waits for it.
void Replica::on_record_read(Get&& waiting, RecordRead&& read, MessageOutbox& outbox) {
  if (!read.status.ok()) return answer(waiting, read.status, {}, outbox);
  const ReplicaGet& asked = waiting.get;
  StoredRecord stored(std::move(read.bytes));
  store_.remember(asked.place, stored, wanted_by(asked), waiting.last_committed);
  const BatchNumber batch = store_.being_written(asked.place);
  if (batch == 0) return answer(waiting, {}, stored, outbox);
  if (!may_wait(stored.bytes().size())) return answer(waiting, too_much_waits(), {}, outbox);
  waiting_bytes_ += stored.bytes().size();
  gets_waiting_.emplace(batch, WaitingGet{std::move(waiting), std::move(stored)});
}

bool Replica::answered_from_memory(const Get& get, MessageOutbox& outbox) {
  std::optional<RecordHead> head = store_.committed_head(get.get.place);
  if (!head) return false;
  store_.restore(head->context, get.mark);
  ReplicaGetReply reply = digest_reply(std::move(*head));
  reply.mark = get.mark;
  reply.request = get.get.request;
  reply.replica = settings_.self;
  outbox.send(get.from, std::move(reply));
  return true;
}

void Replica::answer(const Get& get, const Status& status, const StoredRecord& stored,
                     MessageOutbox& outbox) {
  const size_t bytes = stored.bytes().size();
  const bool travels = !get.get.digest && get.from != settings_.self;
  const Status readable = status.ok() && travels ? check_sendable(get.get.place.storage_key, bytes) : status;
  Result<ReplicaGetReply> read =
      readable.ok() ? reply_from(stored, get.get.digest) : Result<ReplicaGetReply>(readable);
  ReplicaGetReply reply;
  if (read.ok()) {
    reply = std::move(*read);
    reply.mark = get.mark;
    if (planted(Plant::kMarkAfterRead))
      reply.mark = store_.floors().floor(get.get.place.partition).highest_mark();
    store_.restore(reply.record.context, reply.mark);
    if (travels || is_large_record(stored.bytes())) make_excerpt(get.get, reply);
    if (!get.get.digest) step_bytes_ += reply.excerpt.empty() ? bytes : reply.excerpt.size();
  } else if (read.status().code() == StatusCode::kCorruption) {
    reply.status = corruption(cat("key ", display_key(get.get.key), ": ", read.status().message()));
  } else {
    reply.status = read.status();
  }
  if (get.floor_noted) add_floor(get, reply);
  if (get.get.inspect) inspect(get, reply);
  reply.request = get.get.request;
  reply.replica = settings_.self;
  outbox.send(get.from, std::move(reply));
}

// What was erased of the key since the floor was noted isn't under that floor yet. Versions that were read
// are from before that, and must not pass for having outlived it; or from after, and their context knows.
void Replica::add_floor(const Get& get, ReplicaGetReply& reply) {
  reply.with_floor = true;
  reply.floor = get.floor;
  reply.closed = get.closed;
  reply.unaudited = get.unaudited;
  const auto noted = noted_.find(get.get.place.identity);
  if (reply.record.versions.empty()) reply.record.context.join(noted->second.erased_meanwhile);
  if (--noted->second.count == 0) noted_.erase(noted);
}

// What people want to know beside the record.
void Replica::inspect(const Get& get, ReplicaGetReply& reply) const {
  const Place& place = get.get.place;
  reply.whole = wholeness_.is_whole(place.partition);
  reply.hints = get.hints;
  if (!is_transient(reply.record.versions)) return;
  for (const VersionVector::Entry& entry : reply.record.context.vector.entries()) {
    const Dot dot{entry.actor, entry.counter};
    if (!store_.floor_covers(place.partition, dot)) reply.blocked_by.push_back(dot);
  }
}

void Replica::find_hints(Get& waiting) const {
  for (const auto& [intended, count] : hints_.counts()) {
    const Result<std::optional<std::string>> hint = hints_.newest(intended, waiting.get.place.storage_key);
    if (!hint.ok()) continue;
    if (!*hint) {
      if (waiting.hints_unread.size() < kHintsReadMax) waiting.hints_unread.push_back(intended);
    } else if (Result<Record> record = decode_record(**hint); record.ok()) {
      waiting.hints.push_back({intended, *std::move(record)});
    }
  }
}

void Replica::on_hint_read(Get waiting, const RecordRead& read, MessageOutbox& outbox) {
  const NodeId intended = waiting.hints_unread.back();
  waiting.hints_unread.pop_back();
  if (Result<Record> record = decode_record(read.bytes); record.ok())
    waiting.hints.push_back({intended, *std::move(record)});
  begin(std::move(waiting), outbox);
}

void Replica::answer(NodeId to, BatchNumber after, Message message, MessageOutbox& outbox, size_t bytes) {
  if (after == 0) return outbox.send(to, std::move(message));
  waiting_bytes_ += bytes;
  answers_waiting_.emplace(after, WaitingAnswer{to, std::move(message), bytes});
}

// One record can exceed the limit by itself. It must not fail small answers, or hide another answer's error.
bool Replica::may_wait(size_t bytes) const {
  constexpr size_t kSmallAnswerBytesMax = size_t{4} << 10;
  const size_t limit = (bytes <= kSmallAnswerBytesMax ? 4 : 1) * settings_.held_bytes_max;
  return waiting_bytes_ == 0 || waiting_bytes_ + bytes <= limit;
}

Status Replica::too_much_waits() { return overloaded("too many large answers wait for one commit"); }

void Replica::let_readers_go(BatchNumber batch, MessageOutbox& outbox) {
  while (!is_step_full() && !answers_waiting_.empty() && answers_waiting_.begin()->first <= batch) {
    WaitingAnswer& waiting = answers_waiting_.begin()->second;
    waiting_bytes_ -= waiting.bytes;
    step_bytes_ += waiting.bytes;
    outbox.send(waiting.to, std::move(waiting.message));
    answers_waiting_.erase(answers_waiting_.begin());
  }
  while (!is_step_full() && !gets_waiting_.empty() && gets_waiting_.begin()->first <= batch) {
    WaitingGet waiting = std::move(gets_waiting_.begin()->second);
    gets_waiting_.erase(gets_waiting_.begin());
    if (waiting.record) {
      waiting_bytes_ -= waiting.record->bytes().size();
      answer(waiting.get, {}, *waiting.record, outbox);
    } else {
      answer_or_read(std::move(waiting.get), outbox);
    }
    step_bytes_ += kStepBytesOfWaiter;
  }
  while (!scans_waiting_.empty() && scans_waiting_.begin()->first <= batch) {
    begin_read(std::move(scans_waiting_.begin()->second), outbox);
    scans_waiting_.erase(scans_waiting_.begin());
  }
}

void Replica::on(NodeId from, ReplicaScan scan, Moment moment, MessageOutbox& outbox) {
  if (scan.counts_at_ms != 0) return counts_.on_request(from, scan, ++last_ticket_, outbox);
  Status refusal;
  if (moment.now >= scan.deadline) refusal = unavailable("timed out before it was read");
  const auto lacks = [this](Partition partition) {
    return partition >= settings_.placement.partitions || !wholeness_.is_whole(partition);
  };
  if (refusal.ok() && std::any_of(scan.partitions.begin(), scan.partitions.end(), lacks))
    refusal = not_whole();
  if (refusal.ok() && !is_ascending(scan.partitions))
    refusal = invalid_argument("a scan named its partitions out of order");
  if (refusal.ok() && scan.with_floors && scan.partitions.size() > kFlooredPartitionsMax)
    refusal = invalid_argument("a scan asked for the delete history of too many partitions");
  if (refusal.ok() && scan.selection &&
      (scan.bounds.reverse || (scan.with_floors && scan.selection->compares())))
    refusal = invalid_argument("a scan asked for what its selection can't have");
  if (refusal.ok() && scans_.size() >= settings_.reads_max) {
    refusal = overloaded(cat(scans_.size(), " scans wait for the disk"));
  }
  if (!refusal.ok()) {
    ReplicaScanReply reply{.request = scan.request, .replica = settings_.self};
    reply.status = std::move(refusal);
    return outbox.send(from, std::move(reply));
  }
  const uint64_t ticket = ++last_ticket_;
  Scan& waiting = scans_.emplace(ticket, Scan{from, scan.request, scan.partitions, scan.after}).first->second;
  waiting.with_floors = scan.with_floors;
  waiting.bounds = scan.bounds;
  waiting.may_skip_audit = scan.may_skip_audit;
  for (const Partition partition : scan.partitions)
    waiting.marks.push_back(store_.committed_marks()[partition]);
  if (scan.with_floors) note_floors(waiting);
  ReadSlice read{ticket,
                 {.bucket = std::move(scan.bucket),
                  .prefix = std::move(scan.prefix),
                  .after = std::move(scan.after),
                  .partitions = std::move(scan.partitions),
                  .ring_partitions = settings_.placement.partitions,
                  .records_max = std::min<size_t>(scan.records_max, kScanRecordsMax),
                  .values = scan.values,
                  .bounds = std::move(scan.bounds),
                  .records_needed = scan.records_needed,
                  .selection = std::move(scan.selection)},
                 scan.deadline};
  if (planted(Plant::kPositionsBeforeCommit)) read.step.ranges = ranges_of(read.step);
  // A floor claims what is staged: of other keys of its partition too.
  BatchNumber staged = scan.with_floors ? store_.last_staged() : 0;
  for (const Partition partition : waiting.partitions)
    staged = std::max(staged, wholeness_.readable_after(partition));
  if (staged <= store_.last_committed()) return begin_read(std::move(read), outbox);
  scans_waiting_.emplace(staged, std::move(read));
}

// The bucket map shows only committed records, so this must follow the commit that the scan waits for.
void Replica::begin_read(ReadSlice read, MessageOutbox& outbox) {
  Scan& scan = scans_.at(read.ticket);
  ScanStep& step = read.step;
  if (!planted(Plant::kPositionsBeforeCommit)) step.ranges = ranges_of(step);
  if (step.compares()) {
    if (const std::optional<TokenRange> left = tokens_left(step))
      step.compared = differing_leaves(store_.leaves(), step.partitions, *left, *step.selection);
    step.ranges = intersection(step.compared, step.ranges);
  } else if (scan.with_floors) {
    TokenRanges positions = step.ranges;
    step.ranges = whole_leaves(positions, step.ring_partitions);
    scan.unaudited = scan.may_skip_audit && skips_audit(step);
    step.sum_leaves = !scan.unaudited;
    if (step.sum_leaves) scan.leaf_check = store_.begin_leaf_check();
    if (planted(Plant::kPositionUnaudited)) step.sum_leaves = false;
    if (!step.sum_leaves) step.ranges = std::move(positions);
  }
  outbox.send(settings_.self, std::move(read));
}

// The scan of a group needs no map, because its bounds lead to its records.
TokenRanges Replica::ranges_of(const ScanStep& step) {
  if (step.selection && step.selection->mode == ScanSelection::Mode::kTokens) {
    TokenRanges tokens;
    for (const TokenFingerprint& one : step.selection->listed) append_range({one.token, one.token}, tokens);
    return tokens;
  }
  if (step.bounds.only_token() || step.bounds.reverse || step.reads_all_buckets()) return {kAllTokens};
  // A comparison passes over most positions, so it gets more of them.
  if (step.compares()) return positions_of(step, 2 * kListedTokensMax);
  // The step takes every record of the bucket, unless it has a prefix.
  const size_t wanted = step.prefix.empty() ? std::min(step.records_max, kScanSeeksMax) : kScanSeeksMax;
  return positions_of(step, wanted);
}

TokenRanges Replica::positions_of(const ScanStep& step, size_t wanted) {
  return store_.bucket_map().find({.buckets = {&step.bucket, 1},
                                   .partitions = step.partitions,
                                   .from = token_at(std::max(step.after, step.bounds.lower)),
                                   .records_wanted = wanted});
}

// Closed lives are named once, unless they don't count in one of the partitions.
void Replica::note_floors(Scan& scan) const {
  const auto limited = [this](Partition partition) { return store_.floors().is_limited(partition); };
  const bool each = std::any_of(scan.partitions.begin(), scan.partitions.end(), limited);
  for (const Partition partition : scan.partitions) {
    VersionVector floor = store_.floor(partition).vector;
    if (each) {
      for (const Actor& actor : store_.closed(partition)) floor.raise(actor, UINT64_MAX);
    }
    scan.floors.push_back({partition, std::move(floor)});
  }
  if (!each) scan.closed = store_.floors().closed();
}

Mark Replica::mark_for(const Scan& scan, std::string_view storage_key) const {
  const Partition partition = partition_of(token_at(storage_key), settings_.placement.partitions);
  const auto place = std::lower_bound(scan.partitions.begin(), scan.partitions.end(), partition);
  return place == scan.partitions.end() || *place != partition ? Mark()
                                                               : scan.marks[place - scan.partitions.begin()];
}

// The worker may have seen what is being written and isn't synced yet, so the answer waits for that batch. A
// group lies in one leaf, and its reader need not wait for the writes of other leaves.
BatchNumber Replica::batch_to_await(const Scan& scan) const {
  const std::optional<Token> token = scan.bounds.only_token();
  if (!token || scan.with_floors) return store_.under_way();
  return store_.leaf_being_written(leaf_of(*token, settings_.placement.partitions));
}

void Replica::on(SliceRead read, MessageOutbox& outbox) {
  if (counts_.on_read(read, outbox)) return;
  const auto at = scans_.find(read.ticket);
  if (at == scans_.end()) return;
  Scan scan = std::move(at->second);
  scans_.erase(at);
  if (scan.with_floors && !scan.unaudited) {
    if (Status status = store_.finish_leaf_check(scan.leaf_check, read.slice.sums); !status.ok())
      read = {.status = std::move(status)};
  }
  ReplicaScanReply reply{.request = scan.request, .replica = settings_.self};
  reply.floors = std::move(scan.floors);
  reply.closed = std::move(scan.closed);
  reply.unaudited = scan.unaudited;
  reply.status = std::move(read.status);
  reply.last = std::move(read.slice.last);
  reply.at_end = read.slice.at_end;
  reply.changed = std::move(read.slice.changed);
  reply.arena = std::move(read.slice.arena);
  reply.entries.reserve(read.slice.records.size());
  size_t filled_bytes = 0;
  for (ScanRecord& found : read.slice.records) {
    // The slice was measured without what is filled in, which names all lives of this node.
    if (filled_bytes > kScanFilledBytesMax) {
      reply.last = reply.entries.back().storage_key;
      reply.at_end = false;
      break;
    }
    if (reply.status.ok()) reply.status = check_sendable(found.storage_key, found.bytes.size());
    if (!reply.status.ok()) break;
    if (found.stripped) {
      Result<Record> record = decode_record(found.bytes);
      const Result<RecordHead> head = decode_record_head(found.bytes);
      CHECK(record.ok() && head.ok());  // the worker has decoded it
      store_.restore(record->context, mark_for(scan, found.storage_key));
      std::string filled;
      encode_record(*record, head->hash, head->content_bytes, filled);
      found.bytes = reply.arena.keep(filled);
      filled_bytes += found.bytes.size();
    }
    reply.entries.push_back({found.storage_key, found.bytes});
  }
  add_erased(std::move(scan.erased_meanwhile), scan.bounds, reply);
  size_t bytes = 0;
  for (const ReplicaScanReply::Entry& entry : reply.entries)
    bytes += entry.storage_key.size() + entry.record.size();
  const BatchNumber batch = batch_to_await(scan);
  if (batch == 0 || may_wait(bytes)) return answer(scan.from, batch, std::move(reply), outbox, bytes);
  outbox.send(scan.from, ReplicaScanReply{
                             .request = scan.request, .replica = settings_.self, .status = too_much_waits()});
}

}  // namespace ringkv
