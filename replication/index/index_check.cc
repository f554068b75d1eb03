#include "replication/index/index_check.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/plants.h"
#include "base/text.h"
#include "replication/protocol/arrival.h"
#include "ringkv/admin_reports.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

constexpr Duration kPauseAfterFailedStep = std::chrono::seconds(1);

}  // namespace

IndexCheck::IndexCheck(const Parts& parts, std::string_view saved)
    : parts_(parts), state_(decode_check_state(saved)) {
  adopt_indexes();
  note_ready();
}

void IndexCheck::set_ring(const Ring& /*ring*/, Moment /*moment*/, MessageOutbox& /*outbox*/) {
  adopt_indexes();
}

void IndexCheck::adopt_indexes() {
  auto buckets = std::make_shared<IndexedBuckets>();
  std::set<std::string, std::less<>> names;
  std::set<uint64_t> added;
  std::map<uint64_t, IndexCounts> dropped = state_.counting;
  for (const BucketDescription& bucket : parts_.view.ring().description().buckets) {
    if (bucket.indexes.empty()) continue;
    buckets->emplace(bucket.stored_name(), bucket);
    names.insert(bucket.stored_name());
    for (const IndexDescription& index : bucket.indexes) {
      if (dropped.erase(index.id) == 0) added.insert(index.id);
    }
  }
  buckets_ = std::move(buckets);
  parts_.store.list_changes_of(std::move(names));
  if (added.empty() && dropped.empty()) return;

  for (const auto& [id, counts] : dropped) {
    parts_.store.stage_erasure(Family::kIndexes, entry_prefix(id), entry_prefix(id + 1));
    dropped_.insert(id);
    state_.counting.erase(id);
    state_.ready.erase(id);
  }
  for (const uint64_t id : added) state_.counting[id] = {};
  ++restarts_;
  if (!added.empty()) begin(CheckWalk::kRecords);
  if (state_.counting.empty()) state_ = {};
  save();
}

void IndexCheck::begin(CheckWalk walk) {
  ++restarts_;
  state_.walk = walk;
  state_.position.clear();
  if (state_.then <= walk) state_.then = CheckWalk::kNone;
  for (auto& [id, counts] : state_.counting) counts = {};
}

// A walk under way is finished first, so that a long ring change can't keep a build from ending.
void IndexCheck::ask_for(CheckWalk walk) {
  if (state_.walk == CheckWalk::kNone) return begin(walk);
  state_.then = std::max(state_.then, walk);
}

// The next step waits for this batch. It therefore sees every record that was staged without its entries.
void IndexCheck::save() {
  parts_.store.stage(Family::kMeta, kIndexStateKey, encode_check_state(state_));
  awaited_ = parts_.store.open_batch();
}

void IndexCheck::note_ready() {
  ready_.clear();
  for (const auto& [id, counts] : state_.ready) ready_.insert(id);
}

void IndexCheck::on_batch_closed(Commit& commit) {
  if (state_.counting.empty()) return;
  // No range covers the entries of a partition, so only a walk finds them.
  if (commit.drops_partition && !planted(Plant::kIndexKeepsDropped)) {
    ask_for(CheckWalk::kEntries);
    commit.batch->put(Family::kMeta, kIndexStateKey, encode_check_state(state_));
    awaited_ = commit.number;
  }
  if (commit.listed.empty() && suspects_.empty()) return;
  corrections_of_batch_ = std::make_shared<uint64_t>(0);
  std::vector<IndexSuspect> suspects = std::exchange(suspects_, {});
  if (planted(Plant::kIndexEntriesLater)) {
    for (auto& [storage_key, change] : commit.listed) {
      change.bytes = nullptr;
      suspects_.push_back({storage_key, ""});
      save();
    }
  }
  commit.complete = [buckets = buckets_, suspects = std::move(suspects), changes = std::move(commit.listed),
                     corrections = corrections_of_batch_](Engine& engine, Batch& batch) {
    const Result<uint64_t> corrected = correct_entries(engine, *buckets, suspects, batch);
    if (!corrected.ok()) return corrected.status();
    *corrections = *corrected;
    return renew_entries(engine, *buckets, changes, batch);
  };
}

void IndexCheck::on_committed(BatchNumber batch) {
  if (corrections_of_batch_) corrections_ += *std::exchange(corrections_of_batch_, nullptr);
  if (awaited_ == 0 || batch < awaited_) return;
  awaited_ = 0;
  note_ready();
}

bool IndexCheck::run() {
  if (state_.counting.empty()) return false;
  ask_for(CheckWalk::kRecords);
  save();
  return true;
}

// No later write might come that would make the engine compact these ranges.
void IndexCheck::reclaim_dropped(MessageOutbox& outbox) {
  outbox.send(parts_.view.self(), ReclaimDisk{.lower = entry_prefix(*dropped_.begin()),
                                              .upper = entry_prefix(*dropped_.rbegin() + 1),
                                              .family = Family::kIndexes});
  dropped_.clear();
}

Time IndexCheck::tick_due_at() const {
  return state_.walk == CheckWalk::kNone || !can_step() ? Time::max() : Time::min();
}

// Each tick begins at most one step.
void IndexCheck::tick(Moment moment, MessageOutbox& outbox) {
  if (!dropped_.empty() && awaited_ == 0 && !is_stopped_) reclaim_dropped(outbox);
  if (state_.counting.empty() || !can_step()) return;
  const auto interval_ms =
      static_cast<uint64_t>(std::chrono::ceil<std::chrono::milliseconds>(parts_.interval).count());
  // A clock that was far ahead at the last check must not put off the next one.
  const uint64_t now_ms = milliseconds(moment.wall_now);
  const uint64_t apart_ms = std::max(now_ms, state_.checked_ms) - std::min(now_ms, state_.checked_ms);
  if (is_done() && interval_ms != 0 && apart_ms >= interval_ms) {
    begin(CheckWalk::kRecords);
    save();
  }
  const bool awaits = awaited_ != 0 && !(planted(Plant::kIndexCheckEarly) && suspects_.empty());
  if (state_.walk != CheckWalk::kNone && !awaits && !is_stepping_ && moment.now >= paused_until_)
    begin_step(outbox);
}

void IndexCheck::begin_step(MessageOutbox& outbox) {
  is_stepping_ = true;
  const auto findings = std::make_shared<CheckFindings>();
  const auto work = [buckets = buckets_, state = state_, findings](Engine& engine) {
    return run_check_step(engine, *buckets, state, *findings);
  };
  const auto then = [this, findings, restarts = restarts_](const Status& status, Moment moment,
                                                           MessageOutbox&) {
    is_stepping_ = false;
    if (!status.ok()) paused_until_ = moment.now + kPauseAfterFailedStep;
    if (status.ok() && restarts == restarts_ && !is_stopped_) on_step(std::move(*findings), moment);
  };
  outbox.send(parts_.view.self(), DiskJob{std::nullopt, work, then});
}

// The suspects and the new position go into the same batch.
void IndexCheck::on_step(CheckFindings findings, Moment moment) {
  for (IndexSuspect& suspect : findings.suspects) {
    const Ring& ring = parts_.view.ring();
    if (planted(Plant::kIndexOwnedOnly) &&
        !ring.is_owner(parts_.view.self(), partition_of(token_at(suspect.storage_key), ring.partitions())))
      continue;
    suspects_.push_back(std::move(suspect));
  }
  for (const auto& [id, counts] : findings.counts) state_.counting[id].add(counts);
  state_.position = std::move(findings.next);
  if (state_.position.empty() && state_.walk == CheckWalk::kRecords) {
    state_.ready = state_.counting;
    state_.checked_ms = milliseconds(moment.wall_now);
    if (planted(Plant::kIndexReadyEarly)) note_ready();
    begin(CheckWalk::kEntries);
  } else if (state_.position.empty()) {
    begin(state_.then);
  }
  save();
}

const IndexDescription* IndexCheck::find(uint64_t index) const {
  for (const auto& [stored_name, bucket] : *buckets_) {
    for (const IndexDescription& candidate : bucket.indexes) {
      if (candidate.id == index) return &candidate;
    }
  }
  return nullptr;
}

std::vector<IndexProgress> IndexCheck::progress() const {
  const RingDescription& ring = parts_.view.ring().description();
  // Tokens are spread evenly, so the position tells how much of the store lies behind it.
  const double walked = state_.walk == CheckWalk::kRecords
                            ? std::ldexp(static_cast<double>(token_at(state_.position)), -64)
                            : 1;
  std::vector<IndexProgress> all;
  for (const BucketDescription& bucket : ring.buckets) {
    for (const IndexDescription& index : bucket.indexes) {
      const IndexCounts& counts =
          (state_.ready.contains(index.id) ? state_.ready : state_.counting).at(index.id);
      // With TLS, the role monitor may see this report and no key.
      const std::string key = ring.security.is_on() ? "one key" : "key " + counts.skipped_key;
      all.push_back({.bucket = bucket.name,
                     .index = index.name,
                     .ready = is_ready(index.id),
                     .share_done = state_.ready.contains(index.id) ? 1 : walked,
                     .keys = counts.keys,
                     .skipped = counts.skipped,
                     .skipped_example =
                         counts.skipped == 0 ? "" : cat(key, " is skipped, because ", counts.why_skipped)});
    }
  }
  return all;
}

void IndexCheck::add_to(Metrics& metrics) const {
  metrics.gauge("indexes.building", state_.counting.size() - state_.ready.size(),
                "Indexes that this node has yet to build.");
  metrics.gauge("indexes.checking", is_done() ? 0 : 1,
                "1 while the node builds, cleans or verifies its indexes.");
  metrics.counter("indexes.corrections", corrections_,
                  "Index entries that a check has found missing or stray.");
}

}  // namespace ringkv
