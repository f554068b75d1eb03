#include "replication/convergence/boot_retirement.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/check.h"
#include "base/plants.h"
#include "base/ring/features.h"

namespace ringkv {
namespace {

constexpr Duration kRetirementTick = std::chrono::milliseconds(200);
constexpr Duration kFloorWalkPause = std::chrono::minutes(1);
// After a restart, rounds have yet to bring the ended boot into the floors.
constexpr Duration kSecondFloorWalk = std::chrono::seconds(15);
// The round that proves a boot's end often frees the tombstones too. The sweeper gets time to see that.
constexpr Duration kReportPause = std::chrono::seconds(2);
// The reports of several members become one batch.
constexpr Duration kGatherReportsFor = std::chrono::milliseconds(500);

// Another batch follows such a one in any case, and takes the ended boots that were seen too late for it.
bool has_large_last_batch(const RetiredBoots& retired) {
  const Mark head = retired.head();
  return retired.boots_under(head) - retired.boots_under(retired.before(head)) >
         BootRetirement::kSmallBatchBootsMax;
}

}  // namespace

void BootRetirement::tick(Time now, const Blocking& blocking, const BootClosing::LastComplete& last_complete,
                          MessageOutbox& outbox) {
  if (now < tick_at_) return;
  tick_at_ = now + kRetirementTick;
  look_at_floors(outbox);
  note_candidates(now, blocking);
  const BootClosing::Boots& boots = closing_.boots();
  const Ring& ring = environment_.view.ring();
  if (!ring.description().features.contains(kRetiredBootsFeature) || !boots.all_met ||
      boots.epoch != ring.epoch() || ring.description().change) {
    report_at_.reset();
    agreement_.reset();
    return;
  }
  report_ended(now, last_complete, outbox);
  append(now, outbox);
  close(now, last_complete, outbox);
}

// ---- What this node has closed

std::vector<Partition> BootRetirement::owned_partitions() const {
  const RingView& view = environment_.view;
  std::vector<Partition> owned;
  for (Partition partition = 0; partition < view.ring().partitions(); ++partition) {
    if (view.ring().is_owner(view.self(), partition)) owned.push_back(partition);
  }
  return owned;
}

// Rounds bring marks too, so the floors decide, and not whether this node has closed the batch by itself.
void BootRetirement::look_at_floors(MessageOutbox& outbox) {
  RecordStore& store = environment_.store;
  Progress now{environment_.view.ring().epoch(), retired().head(), true, store.mark_commits()};
  if (!now.head) {
    staged_ = stored_ = now;
    return;
  }
  const bool is_same_question = now.epoch == staged_.epoch && now.head == staged_.head;
  if (now.head != staged_.head) list_at_ = {};
  if (!is_same_question || now.mark_commits != staged_.mark_commits) {
    const std::vector<Partition> owned = owned_partitions();
    now.is_closed = std::all_of(owned.begin(), owned.end(), [&](Partition partition) {
      return store.floor_covers(partition, now.head.entry());
    });
    const bool is_news = !is_same_question || now.is_closed != staged_.is_closed;
    staged_ = now;
    if (is_news) {
      staged_in_ = store.open_batch();
      store.require_sync();
      outbox.staged();
    }
  }
  const VersionVector& outgrown = store.floors().outgrown();
  if (!staged_.is_closed || !environment_.former.empty() || outgrown.covers(now.head.entry())) return;
  const uint64_t before = retired().boots_under(outgrown.highest_mark());
  environment_.statistics.lives_closed += std::max(retired().boots_under(now.head), before) - before;
  store.outgrow(now.head);
  outbox.staged();
}

void BootRetirement::on_committed(BatchNumber batch) {
  if (batch >= staged_in_) stored_ = staged_;
}

// ---- 1. Ended boots

bool BootRetirement::has_ended(const Actor& boot) const {
  bool is_over = closing_.is_over(boot);
  if (planted(Plant::kRetireLiveBoot) && !is_mark(boot)) is_over = true;
  return is_over && !retired().covers(retired().head(), boot);
}

void BootRetirement::list_named_boots() {
  const RecordStore& store = environment_.store;
  named_.clear();
  const auto add = [this](const VersionVector& vector) {
    for (const VersionVector::Entry& entry : vector.entries()) named_.insert(entry.actor);
  };
  add(store.own_lives().vector);
  for (Partition partition = 0; partition < environment_.view.ring().partitions(); ++partition) {
    add(store.floors().floor(partition));
    add(store.erased(partition).vector);
  }
  named_.insert(store.floors().closed().begin(), store.floors().closed().end());
}

void BootRetirement::note_candidates(Time now, const Blocking& blocking) {
  const BootClosing::Boots& boots = closing_.boots();
  if (boots.latest.empty()) return;
  if (boots.digest != boots_digest_ || now >= list_at_) {
    list_at_ = now + (boots.digest != boots_digest_ ? kSecondFloorWalk : kFloorWalkPause);
    boots_digest_ = boots.digest;
    list_named_boots();
  }
  std::erase_if(named_, [this](const Actor& boot) { return !has_ended(boot); });
  std::erase_if(seen_at_, [&](const auto& seen) {
    return !has_ended(seen.first) || (!named_.contains(seen.first) && !blocking.contains(seen.first));
  });
  for (const Actor& boot : named_) seen_at_.try_emplace(boot, now);
  is_blocked_ = false;
  for (const auto& [boot, blocked] : blocking) {
    if (!has_ended(boot)) continue;
    seen_at_.try_emplace(boot, now);
    is_blocked_ = true;
  }
}

// A closed boot keeps the limits of partitions from being lifted until a mark covers it.
bool BootRetirement::is_due() const {
  const std::vector<Actor>& closed = environment_.store.floors().closed();
  return is_blocked_ ||
         named_.size() > (has_large_last_batch(retired()) ? 0 : BootClosing::kEndedLivesListed) ||
         std::any_of(closed.begin(), closed.end(),
                     [this](const Actor& boot) { return named_.contains(boot); });
}

// A boot that nobody has told of may be a new one, even of a new member. So every member must have answered a
// round in its known boot, and in this epoch, since the boot was seen here.
std::vector<Actor> BootRetirement::proven_ended(const BootClosing::LastComplete& last_complete) const {
  Time heard_since = Time::max();
  for (const Actor& member : closing_.boots().latest) {
    if (member.node != environment_.settings.self)
      heard_since = std::min(heard_since, last_complete(member.node).value_or(Time::min()));
  }
  std::vector<Actor> ended;
  for (const auto& [boot, seen_at] : seen_at_) {
    if (seen_at < heard_since && ended.size() < RetiredBatch::kBootsMax) ended.push_back(boot);
  }
  return ended;
}

NodeId BootRetirement::appender() const { return closing_.boots().latest.front().node; }

void BootRetirement::report_ended(Time now, const BootClosing::LastComplete& last_complete,
                                  MessageOutbox& outbox) {
  std::vector<Actor> ended = is_due() ? proven_ended(last_complete) : std::vector<Actor>();
  if (ended.empty()) return report_at_.reset();
  const bool is_follow_up = has_large_last_batch(retired());
  if (!report_at_) report_at_ = is_follow_up ? now : now + kReportPause;
  if (now < *report_at_) return;
  bool is_awaited = closing_.boots().all_closed_head || is_follow_up;
  if (planted(Plant::kHurryBatch)) is_awaited = true;
  if (!is_awaited) return;
  report_at_ = now + kReportPause;
  outbox.send(appender(), BootsEnded{std::move(ended)});
}

// ---- 2. The next batch

void BootRetirement::on(const BootsEnded& ended, Time now) {
  for (const Actor& boot : ended.boots) {
    if (reported_.size() < RetiredBatch::kBootsMax) reported_.insert(boot);
  }
  if (!append_at_) append_at_ = now + kGatherReportsFor;
}

void BootRetirement::append(Time now, MessageOutbox& outbox) {
  const BootClosing::Boots& boots = closing_.boots();
  const Mark head = retired().head();
  if (appender() != environment_.settings.self || boots.retired_head != head.digest) return;
  bool is_head_open = !boots.all_closed_head;
  if (planted(Plant::kHurryBatch)) is_head_open = false;
  if (is_head_open || (append_at_ && now < *append_at_)) return;
  append_at_.reset();
  std::set<Actor> ended = std::exchange(reported_, {});
  std::erase_if(ended, [this](const Actor& boot) { return !has_ended(boot); });
  for (const Actor& boot : retired().boots_off_branch()) {
    if (ended.size() < RetiredBatch::kBootsMax) ended.insert(boot);
  }
  if (ended.empty() && !has_large_last_batch(retired())) return;
  const RetiredBatches next{{{.follows = head, .boots = {ended.begin(), ended.end()}}}};
  for (const Actor& member : boots.latest) outbox.send(member.node, next);
}

// ---- 3. Closing

// The rounds must begin after all members had the batch. Folding relies on that: this node then holds every
// write that was stamped before its owner had closed the batch before.
void BootRetirement::close(Time now, const BootClosing::LastComplete& last_complete, MessageOutbox& outbox) {
  const BootClosing::Boots& boots = closing_.boots();
  const Mark head = retired().head();
  if (!head || boots.retired_head != head.digest) return agreement_.reset();
  if (!agreement_ || agreement_->head != head || agreement_->boots_digest != boots.digest)
    agreement_ = {boots.digest, head, now};
  if (staged_.is_closed || !closing_.may_close(agreement_->since, last_complete)) return;
  // The conditions say nothing of a boot that still runs. Its node takes a new boot when it learns of the
  // batch.
  const auto is_retired = [&](const Actor& boot) { return retired().covers(head, boot); };
  bool covers_running_boot = std::any_of(boots.latest.begin(), boots.latest.end(), is_retired);
  if (planted(Plant::kRetireLiveBoot) || planted(Plant::kCoverUnlistedBoot)) covers_running_boot = false;
  if (covers_running_boot) return;
  add_mark_to_floors(head, outbox);
}

void BootRetirement::add_mark_to_floors(const Mark& mark, MessageOutbox& outbox) {
  const RingView& view = environment_.view;
  for (Partition partition = 0; partition < view.ring().partitions(); ++partition) {
    bool is_owned = view.ring().is_owner(view.self(), partition);
    if (planted(Plant::kMarkEverywhere)) is_owned = true;
    if (is_owned) environment_.store.retire(partition, mark);
  }
  outbox.staged();
  environment_.floors_raised = true;
}

// ---- A lone store

// Nobody else holds a write of an ended boot, so there is nobody to wait for. A program that runs for less
// than the usual pauses would otherwise never retire any.
void BootRetirement::retire_alone(MessageOutbox& outbox) {
  RecordStore& store = environment_.store;
  const RingDescription& ring = environment_.view.ring().description();
  CHECK(ring.members.size() == 1);
  const bool is_settled = ring.features.contains(kRetiredBootsFeature) && !ring.change &&
                          environment_.hints.counts().empty() && environment_.wholeness.incomplete() == 0;
  if (!is_settled || store.own_lives().vector.entries().size() <= BootClosing::kEndedLivesListed) return;
  if (planted(Plant::kLoneStoreWaitsToRetire)) return;
  list_named_boots();
  RetiredBatch batch{.follows = retired().head()};
  for (const Actor& boot : std::exchange(named_, {})) {
    const bool is_listed = is_mark(boot) || retired().covers(retired().head(), boot);
    if (!is_listed && boot != store.actor() && batch.boots.size() < RetiredBatch::kBootsMax)
      batch.boots.push_back(boot);
  }
  if (batch.boots.size() <= BootClosing::kEndedLivesListed) return;
  store.learn(std::move(batch));
  add_mark_to_floors(retired().head(), outbox);
  look_at_floors(outbox);
}

// ---- Reports

std::vector<NodeId> BootRetirement::held_up_by() const {
  std::vector<NodeId> absent;
  if (!is_due() && staged_.is_closed) return absent;
  for (const Member& member : environment_.view.ring().description().members) {
    if (!environment_.view.is_reachable(member.node)) absent.push_back(member.node);
  }
  return absent;
}

void BootRetirement::add_to(Metrics& metrics) const {
  const RecordStore& store = environment_.store;
  size_t floor_entries = 0;
  size_t erased_entries = 0;
  for (Partition partition = 0; partition < environment_.view.ring().partitions(); ++partition) {
    floor_entries = std::max(floor_entries, store.floors().floor(partition).entries().size());
    erased_entries = std::max(erased_entries, store.erased(partition).vector.entries().size());
  }
  const size_t everywhere = store.own_lives().vector.entries().size() + store.floors().closed().size();
  metrics.gauge("boots.retired", retired().boots_under(retired().head()),
                "Boots in the list of retired boots.");
  metrics.gauge("boots.batches", retired().head().number, "Batches in the list of retired boots.");
  metrics.gauge("boots.batches_closed", store.floors().outgrown().highest_mark().number,
                "Batches that the floors of all of this node's partitions cover.");
  metrics.gauge("boots.waiting", named_.size(), "Ended boots that this node's floors still name one by one.");
  metrics.gauge("floors.entries", floor_entries + everywhere, "Entries in the longest floor of a partition.");
  metrics.gauge("floors.erased_entries", erased_entries,
                "Entries in the longest context that stands for a partition's erased keys.");
}

}  // namespace ringkv
