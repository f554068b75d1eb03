#include "replication/convergence/boot_closing.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>

#include "base/plants.h"
#include "storage/record/record_codec.h"

namespace ringkv {
namespace {

constexpr Duration kClosePause = std::chrono::milliseconds(100);  // between walks over limited partitions

}  // namespace

// Earlier builds closed lives in all partitions.
BootClosing::BootClosing(ConvergenceEnvironment& environment) : environment_(environment) {
  if (!environment_.store.floors().closed().empty()) leave_out_foreign();
}

void BootClosing::set_boots(Boots boots, Moment moment) {
  if (boots == boots_) return;
  const bool same = boots.digest == boots_.digest && boots.all_met && boots_.all_met;
  if (boots.digest != boots_.digest) clear_digest_ = 0;
  boots_ = std::move(boots);
  if (!same) start_over(moment.now);
}

void BootClosing::on_boot(Moment moment) {
  clear_digest_ = 0;
  boots_ = {};
  start_over(moment.now);
}

void BootClosing::start_over(Time now) {
  all_clear_since_.reset();
  look_.reset();
  hints_until_.reset();
  look_at_ = now + kSettles;
}

void BootClosing::tick(Moment moment, const LastComplete& last_complete, MessageOutbox& outbox) {
  const Ring& ring = environment_.view.ring();
  if (epoch_ != ring.epoch()) {
    epoch_ = ring.epoch();
    other_owners_ = other_owners();
    start_over(moment.now);
  }
  if (!boots_.all_met || boots_.digest == 0 || ring.description().change) return;
  if (clear_digest_ != boots_.digest) return look(moment, outbox);
  if (!boots_.all_without_hints) return all_clear_since_.reset();
  if (!all_clear_since_) all_clear_since_ = moment.now;
  if (moment.now < close_at_ || environment_.store.floors().closed().empty()) return;
  close_at_ = moment.now + kClosePause;
  const std::vector<Partition> limited = limited_partitions();
  if (limited.empty()) return;
  if (!may_close(Time::min(), last_complete)) return;
  leave_out_foreign();
  // Where closed lives didn't count until now, since the data had gone with a move: they do from now on, for
  // the same reasons.
  for (const Partition partition : limited)
    environment_.store.raise_floor(partition, {}, {}, environment_.store.floors().closed());
  outbox.staged();
  environment_.floors_raised = true;
}

void BootClosing::leave_out_foreign() {
  if (planted(Plant::kCloseEverywhere)) return;
  const RingView& view = environment_.view;
  for (Partition partition = 0; partition < view.ring().partitions(); ++partition) {
    if (!view.ring().is_owner(view.self(), partition)) environment_.store.leave_out_of_closing(partition);
  }
}

// ---- 2. The own hints

// Only the disk is read: so what was staged when a look begins must be there first.
void BootClosing::look(Moment moment, MessageOutbox& outbox) {
  if (look_ || moment.now < look_at_) return;
  if (!hints_until_) hints_until_ = environment_.store.last_staged();
  if (!is_on_disk(*hints_until_)) return;
  hints_until_.reset();
  look_ = Look{};
  for (const auto& [intended, count] : environment_.hints.counts()) look_->intended.push_back(intended);
  read_on(outbox);
}

bool BootClosing::is_on_disk(BatchNumber batch) const {
  const RecordStore& store = environment_.store;
  return batch < store.open_batch() && (store.under_way() == 0 || batch < store.under_way());
}

void BootClosing::read_on(MessageOutbox& outbox) {
  if (look_->intended.empty()) {
    clear_digest_ = boots_.digest;
    look_.reset();
    return;
  }
  look_->ticket = environment_.next_number();
  outbox.send(environment_.settings.self,
              ReadHints{look_->ticket, {.intended = look_->intended.back(), .after = look_->after}});
}

void BootClosing::look_again(Time now) {
  look_.reset();
  look_at_ = now + kLookPause;
}

bool BootClosing::on(const HintsRead& read, Moment moment, MessageOutbox& outbox) {
  if (!look_ || look_->ticket != read.ticket) return false;
  bool is_known_clear = read.status.ok() && !has_life_over(read.slice);
  if (planted(Plant::kIgnoreHints)) is_known_clear = read.status.ok();
  if (!is_known_clear) {
    look_again(moment.now);
    return true;
  }
  if (read.slice.at_end || read.slice.hints.empty()) {
    look_->intended.pop_back();
    look_->after.clear();
  } else {
    look_->after = read.slice.hints.back().storage_key;
  }
  read_on(outbox);
  return true;
}

bool BootClosing::is_over(const Actor& actor) const {
  return !is_mark(actor) && !std::binary_search(boots_.latest.begin(), boots_.latest.end(), actor);
}

// What its context covers doesn't matter: that only says what is superseded. Nor does a hint that can't be
// read: nothing can come of it.
bool BootClosing::has_life_over(const HintSlice& slice) const {
  return std::any_of(slice.hints.begin(), slice.hints.end(), [this](const HintSlice::Hint& hint) {
    const Result<RecordHead> head = decode_record_head(hint.record);
    return head.ok() && std::any_of(head->dots.begin(), head->dots.end(),
                                    [this](const Dot& dot) { return is_over(dot.actor); });
  });
}

// ---- 3. Rounds, and what is closed then

std::vector<NodeId> BootClosing::other_owners() const {
  const RingView& view = environment_.view;
  std::set<NodeId> others;
  for (Partition partition = 0; partition < view.ring().partitions(); ++partition) {
    const std::vector<NodeId> owners = view.owners_of(partition);
    if (std::find(owners.begin(), owners.end(), view.self()) == owners.end()) continue;
    others.insert(owners.begin(), owners.end());
  }
  others.erase(view.self());
  return {others.begin(), others.end()};
}

bool BootClosing::may_close(Time since, const LastComplete& last_complete) const {
  if (planted(Plant::kCloseBeforeRounds)) return true;
  if (!all_clear_since_ || !boots_.all_met || !boots_.all_without_hints) return false;
  since = std::max(since, *all_clear_since_ + kSettles);
  if (planted(Plant::kEarlyRounds)) since = Time::min();
  return std::all_of(other_owners_.begin(), other_owners_.end(), [&](NodeId node) {
    const std::optional<Time> begun = last_complete(node);
    return begun && *begun > since;
  });
}

std::vector<Partition> BootClosing::limited_partitions() const {
  const FloorTable& floors = environment_.store.floors();
  std::vector<Partition> limited;
  for (const Partition partition : floors.limited()) {
    const bool lacks = std::any_of(floors.closed().begin(), floors.closed().end(), [&](const Actor& actor) {
      return !floors.floor(partition).covers({actor, UINT64_MAX});
    });
    if (lacks && environment_.view.ring().is_owner(environment_.view.self(), partition))
      limited.push_back(partition);
  }
  return limited;
}

}  // namespace ringkv
