#include "replication/index/index_check.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/check.h"
#include "base/plants.h"
#include "base/security/redaction.h"
#include "base/text.h"
#include "replication/protocol/arrival.h"
#include "ringkv/admin_reports.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

constexpr Duration kPauseAfterFailedStep = std::chrono::seconds(1);
constexpr uint32_t kFailuresToReport = 3;  // of a build, in a row

// With TLS, the role monitor may see this text and no key.
std::string skipped_example(const IndexCounts& counts, bool hides_keys) {
  if (counts.skipped == 0) return "";
  if (counts.skipped_key.empty()) return cat("one key was skipped, because ", counts.why_skipped);
  return cat(hides_keys ? "one key" : "key " + counts.skipped_key, " is skipped, because ",
             counts.why_skipped);
}

}  // namespace

IndexCheck::IndexCheck(const Parts& parts, SavedIndexes saved)
    : parts_(parts),
      state_(saved.check.value_or(CheckState())),
      builds_(parts.view, parts.store, parts.puts_refused, saved.generation) {
  // Interrupted sums don't begin anew, because a check must end even if every boot is short.
  if (state_.walk != CheckWalk::kNone) doubted_ = {kAllTokens};
  if (state_.then != CheckWalk::kNone) doubted_next_ = {kAllTokens};
  adopt_indexes(std::move(saved.builds));
  // After damage, older entries may be back.
  if (saved.check || builds_.all().empty()) return;
  doubted_next_ = {kAllTokens};
  ask_for(CheckWalk::kEntries);
  is_repairing_ = true;
  builds_.set_repairing();
  save();
}

void IndexCheck::set_ring(const Ring& /*ring*/, Moment /*moment*/, MessageOutbox& /*outbox*/) {
  adopt_indexes({});
}

void IndexCheck::adopt_indexes(BuildStates saved) {
  auto buckets = std::make_shared<IndexedBuckets>();
  std::set<std::string, std::less<>> names;
  std::set<uint64_t> dropped;
  for (const auto& [id, state] : saved) dropped.insert(id);
  for (const auto& [id, counts] : state_.ready) dropped.insert(id);
  for (const auto& [id, build] : builds_.all()) dropped.insert(id);
  bool has_added = false;
  for (const BucketDescription& bucket : parts_.view.ring().description().buckets) {
    if (bucket.indexes.empty()) continue;
    buckets->emplace(bucket.stored_name(), bucket);
    names.insert(bucket.stored_name());
    for (const IndexDescription& index : bucket.indexes) {
      dropped.erase(index.id);
      if (builds_.all().contains(index.id)) continue;
      has_added = true;
      const auto ready = state_.ready.find(index.id);
      builds_.add(index.id, {.bucket = bucket.stored_name(),
                             .state = std::move(saved[index.id]),
                             .is_ready = ready != state_.ready.end(),
                             .last_counts = ready == state_.ready.end() ? IndexCounts() : ready->second});
    }
  }
  buckets_ = std::move(buckets);
  parts_.store.list_changes_of(std::move(names));
  if (!has_added && dropped.empty()) return;

  for (const uint64_t id : dropped) {
    parts_.store.stage_erasure(Family::kIndexes, entry_prefix(id), entry_prefix(id + 1));
    dropped_.insert(id);
    builds_.drop(id);
  }
  ++restarts_;
  if (builds_.all().empty()) {
    state_ = {};
    sums_.reset();
    doubted_ = doubted_next_ = {};
  }
  save();
}

void IndexCheck::begin(CheckWalk walk) {
  ++restarts_;
  state_.walk = walk;
  state_.position.clear();
  records_walked_ = 0;
  is_repairing_ = false;
  if (state_.then <= walk) state_.then = CheckWalk::kNone;
  sums_.reset();
  if (walk == CheckWalk::kRecords) sums_.emplace();
  if (walk == CheckWalk::kEntries) doubted_ = union_of(doubted_, std::exchange(doubted_next_, {}));
  if (walk == CheckWalk::kNone) doubted_.clear();
}

// A walk under way is finished first, so that a long ring change can't keep a check from ending.
void IndexCheck::ask_for(CheckWalk walk) {
  is_only_for_run_ = false;
  if (state_.walk == CheckWalk::kNone) return begin(walk);
  state_.then = std::max(state_.then, walk);
}

// The next step waits for this batch, and so for the corrections of the last step.
void IndexCheck::save() {
  state_.ready.clear();
  for (const auto& [id, build] : builds_.all()) {
    if (build.is_ready) state_.ready.emplace(id, build.counts());
  }
  parts_.store.stage(Family::kMeta, kIndexStateKey, encode_check_state(state_));
  awaited_ = parts_.store.open_batch();
}

void IndexCheck::stop() {
  is_stopped_ = true;
  builds_.stop();
}

void IndexCheck::on_batch_closed(Commit& commit) {
  if (builds_.all().empty()) return;
  // No range covers the entries of a partition, so only a walk finds them.
  bool leaves_stray_entries = !commit.dropped.empty();
  if (planted(Plant::kIndexKeepsDropped)) leaves_stray_entries = false;
  if (leaves_stray_entries) {
    TokenRanges dropped;
    for (const Partition partition : commit.dropped)
      append_range(tokens_of_partition(partition, parts_.view.ring().partitions()), dropped);
    doubted_next_ = union_of(doubted_next_, dropped);
    ask_for(CheckWalk::kEntries);
    commit.batch->put(Family::kMeta, kIndexStateKey, encode_check_state(state_));
    awaited_ = commit.number;
  }
  if (planted(Plant::kIndexEntriesLater)) delay_changes(commit);
  if (commit.listed.empty() && suspects_.empty() && !builds_.has_waiting_step() && commit.dropped.empty())
    return;
  under_way_ = std::make_shared<IndexBatch>(IndexBatch{
      .buckets = buckets_, .suspects = std::exchange(suspects_, {}), .changes = std::move(commit.listed)});
  under_way_->lists_changed_entries = sums_.has_value();
  builds_.on_batch_closed(commit, *under_way_);
  commit.complete = [work = under_way_](Engine& engine, Batch& batch) {
    return complete_batch(engine, *work, batch);
  };
}

// This is only for a planted fault.
void IndexCheck::delay_changes(Commit& commit) {
  commit.listed.swap(delayed_);
  for (auto& [storage_key, change] : delayed_) change.was_absent = true;
  if (!delayed_.empty()) save();
}

std::vector<std::string> IndexCheck::on_committed(BatchNumber batch) {
  if (batch >= awaited_) awaited_ = 0;
  const std::shared_ptr<IndexBatch> work = std::move(under_way_);
  if (work == nullptr) return {};
  corrections_ += work->corrections;
  if (sums_) {
    for (const EntryChange& change : work->changed_entries) sums_->on_committed(change);
  }
  if (builds_.on_committed(*work)) save();
  return std::move(work->added);
}

std::span<const std::string> IndexCheck::added_under_way() const {
  if (under_way_ == nullptr || !under_way_->complete.is_set()) return {};
  return under_way_->added;
}

bool IndexCheck::run() {
  if (builds_.all().empty()) return false;
  const bool is_only_for_run = state_.walk == CheckWalk::kNone || is_only_for_run_;
  ask_for(CheckWalk::kRecords);
  is_only_for_run_ = is_only_for_run;
  save();
  return true;
}

void IndexCheck::cancel_run() {
  if (!is_only_for_run_ || state_.walk == CheckWalk::kNone) return;
  state_.then = CheckWalk::kNone;
  begin(CheckWalk::kNone);
  save();
}

// No later write might come that would make the engine compact these ranges.
void IndexCheck::reclaim_dropped(MessageOutbox& outbox) {
  outbox.send(parts_.view.self(), ReclaimDisk{.lower = entry_prefix(*dropped_.begin()),
                                              .upper = entry_prefix(*dropped_.rbegin() + 1),
                                              .family = Family::kIndexes});
  dropped_.clear();
}

void IndexCheck::tick(Moment moment, MessageOutbox& outbox) {
  if (!dropped_.empty() && awaited_ == 0 && !is_stopped_) reclaim_dropped(outbox);
  if (builds_.all().empty() || !can_step()) return;
  const auto interval_ms =
      static_cast<uint64_t>(std::chrono::ceil<std::chrono::milliseconds>(parts_.interval).count());
  // A clock that was far ahead at the last check must not put off the next one.
  const uint64_t now_ms = milliseconds(moment.wall_now);
  if (state_.checked_ms == 0) state_.checked_ms = now_ms;  // A new index needs no check yet.
  const uint64_t apart_ms = std::max(now_ms, state_.checked_ms) - std::min(now_ms, state_.checked_ms);
  if (is_done() && interval_ms != 0 && apart_ms >= interval_ms) {
    ask_for(CheckWalk::kRecords);
    save();
  }
}

Time IndexCheck::step_due_at() const {
  const bool may_step = state_.walk != CheckWalk::kNone && awaited_ == 0 && !is_stepping_ && can_step();
  return may_step ? paused_until_ : Time::max();
}

// Entries are not in the order of tokens, so their share is an estimate.
std::vector<TaskProgress> IndexCheck::describe() const {
  if (state_.walk == CheckWalk::kNone) return {};
  uint64_t entries = 0;
  for (const auto& [id, build] : builds_.all()) entries += build.counts().keys - build.counts().skipped;
  const bool of_records = present_walk() == CheckWalk::kRecords;
  const double share_done = of_records ? std::ldexp(static_cast<double>(token_at(present_position())), -64)
                                       : static_cast<double>(records_walked_) /
                                             static_cast<double>(std::max(entries, records_walked_ + 1));
  return {{.kind = "index-check",
           .subject = cat(sums_ ? "sums of " : "", of_records ? "records" : "entries"),
           .share_done = share_done,
           .bytes_read = bytes_read(),
           .is_blocked = !parts_.puts_refused.empty()}};
}

CheckStep IndexCheck::next_step() const {
  CheckStep step{.walk = present_walk(),
                 .from = present_position(),
                 .is_summing = sums_.has_value(),
                 .ranges = sums_ ? TokenRanges{kAllTokens} : doubted_};
  if (step.walk != CheckWalk::kRecords) return step;
  for (const auto& [id, counts] : state_.ready) step.ready.insert(id);
  std::vector<std::string> names;
  for (const auto& [stored_name, bucket] : *buckets_) names.push_back(stored_name);
  const MapSearch search{
      .buckets = names, .from = token_at(step.from), .records_wanted = kRecordsOfCheckStep + 1};
  step.ranges = intersection(step.ranges, parts_.store.bucket_map().find(search));
  return step;
}

void IndexCheck::step(Moment /*moment*/, MessageOutbox& outbox) {
  is_stepping_ = true;
  const auto findings = std::make_shared<CheckFindings>();
  const auto work = [buckets = buckets_, step = next_step(), findings](Engine& engine) {
    return run_check_step(engine, *buckets, step, *findings);
  };
  const auto then = [this, findings, restarts = restarts_](const Status& status, Moment moment,
                                                           MessageOutbox&) {
    is_stepping_ = false;
    count_work(findings->work);
    look_ups_ += findings->work.seeks;
    if (!status.ok()) paused_until_ = moment.now + kPauseAfterFailedStep;
    if (status.ok() && restarts == restarts_ && !is_stopped_) on_step(std::move(*findings), moment);
  };
  outbox.send(parts_.view.self(), DiskJob{std::nullopt, work, then});
}

// The suspects and the new position go into the same batch.
void IndexCheck::on_step(CheckFindings findings, Moment moment) {
  records_walked_ += findings.work.records;
  if (sums_) return on_summing_step(std::move(findings));
  suspects_ = std::move(findings.suspects);
  state_.position = std::move(findings.next);
  if (state_.position.empty() && state_.walk == CheckWalk::kRecords) {
    state_.checked_ms = milliseconds(moment.wall_now);
    begin(CheckWalk::kEntries);
  } else if (state_.position.empty()) {
    doubted_.clear();
    begin(state_.then);
  }
  save();
}

void IndexCheck::on_summing_step(CheckFindings findings) {
  CHECK(sums_ && findings.suspects.empty());
  if (findings.next.empty()) records_walked_ = 0;
  sums_->on_step(findings.sums, std::move(findings.next));
  if (sums_->walk() != CheckWalk::kNone) return;
  doubted_ = sums_->doubted();
  sums_.reset();
}

const IndexDescription* IndexCheck::find(uint64_t index) const {
  for (const auto& [stored_name, bucket] : *buckets_) {
    for (const IndexDescription& candidate : bucket.indexes) {
      if (candidate.id == index) return &candidate;
    }
  }
  return nullptr;
}

bool IndexCheck::is_ready(uint64_t index) const {
  const auto build = builds_.all().find(index);
  return build != builds_.all().end() && build->second.is_ready;
}

std::vector<IndexProgress> IndexCheck::progress() const {
  const RingDescription& ring = parts_.view.ring().description();
  std::vector<IndexProgress> all;
  for (const BucketDescription& bucket : ring.buckets) {
    for (const IndexDescription& index : bucket.indexes) {
      const IndexBuilds::Build& build = builds_.all().at(index.id);
      const bool keeps_failing = build.failures >= kFailuresToReport;
      all.push_back({.bucket = bucket.name,
                     .index = index.name,
                     .ready = build.is_ready,
                     .share_done = build.is_ready ? 1 : build.share_walked(),
                     .keys = build.counts().keys,
                     .skipped = build.counts().skipped,
                     .skipped_example = skipped_example(build.counts(), ring.security.is_on()),
                     .failure = keeps_failing ? without_keys(build.failure.message()) : ""});
    }
  }
  return all;
}

void IndexCheck::add_to(Metrics& metrics) const {
  const auto building = std::count_if(builds_.all().begin(), builds_.all().end(),
                                      [](const auto& build) { return !build.second.is_ready; });
  metrics.gauge("indexes.building", building, "Indexes that this node has yet to build.");
  metrics.gauge("indexes.checking", is_done() ? 0 : 1,
                "1 while the node builds, cleans or verifies its indexes.");
  metrics.counter("indexes.corrections", corrections_,
                  "Index entries that a check has found missing or stray.");
  metrics.counter("indexes.check_lookups", look_ups_,
                  "Keys and entries that checks have looked up one by one.");
}

}  // namespace ringkv
