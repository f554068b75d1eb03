#include "replication/coordinator/permits.h"

#include <algorithm>
#include <bit>
#include <span>

#include "base/check.h"
#include "base/plants.h"

namespace ringkv {
namespace {

uint64_t hash_of_owner_lists(const Ring& ring) {
  constexpr uint64_t kOddFactor = 0x9E3779B97F4A7C15;
  uint64_t hash = 0;
  for (Partition partition = 0; partition < ring.partitions(); ++partition) {
    for (const uint16_t position : ring.read_list(partition))
      hash = std::rotl(hash ^ ring.member(position).node.value, 1) * kOddFactor;
  }
  return hash;
}

// Visits the owners in their order. The former ones follow until the change ends, because they still finish
// the writes that they have accepted.
template <class Visit>
void visit_stamping_owners(const Ring& ring, Partition partition, Visit visit) {
  const std::span<const uint16_t> owners = ring.read_list(partition);
  for (const uint16_t position : owners) visit(position);
  if (!ring.description().change) return;
  if (planted(Plant::kForgetFormerOwner)) return;
  for (const uint16_t position : ring.preference_list(partition)) {
    if (!std::ranges::contains(owners, position)) visit(position);
  }
}

}  // namespace

Permits::Permits(const RingView& view, RequestNumbers& numbers)
    : view_(view), numbers_(numbers), owner_lists_(hash_of_owner_lists(view.ring())) {}

void Permits::note_update(const std::string& bucket) {
  if (!takes_updates(bucket) && view_.ring().description().find_stored_bucket(bucket) != nullptr)
    held_.try_emplace(bucket);
}

Permits::Wait Permits::ask_for(const std::string& bucket, Partition partition, SiteNumber site, Time now,
                               MessageOutbox& outbox) {
  notice_stall(now);
  const auto held = held_.find(bucket);
  if (held == held_.end() && asks_.empty()) return Wait::kNothing;

  const Ring& ring = view_.ring();
  Wait wait = Wait::kNothing;
  bool is_later_owner = true;
  visit_stamping_owners(ring, partition, [&](uint16_t position) {
    const Permit permit{ring.member(position).node, is_later_owner};
    if (permit.peer == view_.self()) is_later_owner = false;
    if (permit.peer == view_.self() || (site != kNoSite && ring.site_of(position) != site)) return;
    if (!asks_.empty()) wait = std::max(wait, wait_for({{permit.peer}}));
    if (held == held_.end() || held->second.contains(permit)) return;
    if (!can_be_asked(permit)) return;
    const Subject subject{permit, bucket};
    advance(subject, asks_[subject], now, outbox);
    wait = std::max(wait, wait_for(subject));
  });
  if (planted(Plant::kWriteWithoutPermit)) return Wait::kNothing;
  return wait;
}

Permits::Wait Permits::wait_for(const Subject& subject) const {
  const auto ask = asks_.find(subject);
  if (ask == asks_.end() || !ask->second.awaited_since || absent_.contains(subject.permit.peer))
    return Wait::kNothing;
  return ask->second.has_reaction ? Wait::kEarlierWrites : Wait::kSilentOwner;
}

// An earlier owner whose connection stands may still be stamping. It must learn that it has a substitute.
bool Permits::can_be_asked(const Permit& permit) const {
  if (!absent_.contains(permit.peer) || view_.answers(permit.peer)) return true;
  return permit.is_later_owner && view_.is_silent(permit.peer);
}

void Permits::end_write(WriteNumber write, Time now, MessageOutbox& outbox) {
  CHECK(write != 0 && write <= last_write_);
  bool is_one_due = false;
  for (auto& [subject, debt] : debts_) {
    debt.writes.erase(write);
    is_one_due = is_one_due || debt.writes.empty();
  }
  if (is_one_due) advance(now, outbox);
}

bool Permits::was_interrupted(WriteNumber write, Time now) {
  notice_stall(now);
  if (planted(Plant::kStampReadFromBeforeStall)) return false;
  return write <= last_interrupted_;
}

void Permits::on(NodeId from, const PermitWanted& wanted, Writes earlier, Time now, MessageOutbox& outbox) {
  notice_stall(now);
  note_update(wanted.bucket);
  const auto held = held_.find(wanted.bucket);
  if (held == held_.end()) return;  // The ring has no such bucket.
  note_presence(from);

  const Subject subject{{from, !wanted.is_later_owner}, wanted.bucket};
  const auto own = asks_.find(subject);
  const bool requests_cross = own != asks_.end() && own->second.request != 0;
  // The earlier owner goes first. The other one gives the permit, and then asks again.
  if (requests_cross && wanted.is_later_owner) {
    outbox.send(from, PermitGiven{wanted.request, view_.self(), unavailable("it wants the permit too")});
    return advance(now, outbox);
  }
  // If the answer to this node's own request still counted, both nodes could come to hold the permit.
  if (requests_cross) own->second = Ask();
  if (!planted(Plant::kKeepGivenPermit)) held->second.erase(subject.permit);
  owe(subject, {wanted.request, std::move(earlier)}, now, outbox);
}

void Permits::on(NodeId from, const PermitsReset& reset, Writes earlier, Time now, MessageOutbox& outbox) {
  note_presence(from);
  drop_held(from);
  // These requests go ahead of the answer, so the sender knows the buckets before its first write.
  if (view_.is_in_own_site(from)) {
    for (const auto& [bucket, held] : held_) {
      const Subject subject{{from}, bucket};
      advance(subject, asks_[subject], now, outbox);
    }
  }
  owe({{from}}, {reset.request, std::move(earlier)}, now, outbox);
}

// A repeated request waits only for the writes that its first copy has met.
void Permits::owe(const Subject& subject, Debt debt, Time now, MessageOutbox& outbox) {
  if (planted(Plant::kGivePermitEarly)) debt.writes.clear();
  Debt& owed = debts_[subject];
  if (owed.request != debt.request) owed = std::move(debt);
  if (!owed.writes.empty()) {
    outbox.send(subject.permit.peer,
                PermitGiven{owed.request, view_.self(), unavailable("its writes are still under way")});
  }
  advance(now, outbox);
}

bool Permits::on(const PermitGiven& given, Time now, MessageOutbox& outbox) {
  notice_stall(now);
  const auto ask =
      std::find_if(asks_.lower_bound({{given.replica}}), asks_.end(), [&given](const auto& entry) {
        return entry.first.permit.peer == given.replica && entry.second.request == given.request;
      });
  if (given.request == 0 || ask == asks_.end()) return false;
  if (!given.status.ok()) {
    ask->second.has_reaction = true;
    return false;
  }
  const Subject subject = std::move(asks_.extract(ask).key());
  // A node sends no request for a permit that it owes, and voids the one that it has sent before.
  CHECK(!subject.bucket || !debts_.contains(subject));
  if (subject.bucket) held_.at(*subject.bucket).insert(subject.permit);
  if (absent_.contains(given.replica) && view_.is_reachable(given.replica)) {
    note_presence(given.replica);
    advance(now, outbox);
  }
  return subject.permit.is_later_owner;
}

// Pays the debts that are due, and looks after all requests.
void Permits::advance(Time now, MessageOutbox& outbox) {
  std::erase_if(debts_, [&](const auto& entry) {
    const auto& [subject, debt] = entry;
    if (debt.writes.empty()) outbox.send(subject.permit.peer, PermitGiven{debt.request, view_.self(), {}});
    return debt.writes.empty();
  });
  due_at_ = Time::max();
  for (auto& [subject, ask] : asks_) advance(subject, ask, now, outbox);
}

// Sends or repeats the request. It is not repeated to a node that answers nothing, because each copy makes
// that node wait for this one.
void Permits::advance(const Subject& subject, Ask& ask, Time now, MessageOutbox& outbox) {
  const NodeId peer = subject.permit.peer;
  const bool is_absent = absent_.contains(peer);
  if (!can_be_asked(subject.permit) || (!subject.bucket && !upgraded_.contains(peer))) return;

  const bool is_owed = subject.bucket && debts_.contains(subject);
  if (!is_absent && !ask.awaited_since) ask.awaited_since = now;
  // The first answer to a restarted node often finds no connection yet, so the pauses begin short.
  const Duration pause_min = is_absent ? kSilenceMax : kRepeatPauseMin;
  const Duration waited = now - ask.awaited_since.value_or(now);
  const Duration pause =
      std::max(pause_min, std::min(waited / 2, kRepeatPauseMax)) + 2 * view_.round_trip(peer);
  const bool is_overdue = now >= ask.sent_at + pause && (!is_absent || view_.answers(peer));
  if (is_owed) {
    ask.has_reaction = true;
  } else if (ask.request == 0 || is_overdue) {
    send(subject, ask, now, outbox);
  }
  if (is_absent) return;
  due_at_ = std::min({due_at_, gives_up_at(subject, ask), is_owed ? Time::max() : ask.sent_at + pause});
}

Time Permits::gives_up_at(const Subject& subject, const Ask& ask) const {
  if (!ask.awaited_since) return Time::max();
  const Duration patience = ask.has_reaction ? kDrainMax : kSilenceMax;
  return *ask.awaited_since + patience + 4 * view_.round_trip(subject.permit.peer);
}

void Permits::send(const Subject& subject, Ask& ask, Time now, MessageOutbox& outbox) const {
  if (ask.request == 0) ask.request = numbers_.next();
  ask.sent_at = now;
  if (subject.bucket) {
    outbox.send(subject.permit.peer,
                PermitWanted{ask.request, *subject.bucket, subject.permit.is_later_owner});
  } else {
    outbox.send(subject.permit.peer, PermitsReset{ask.request});
  }
}

void Permits::note_presence(NodeId peer) {
  if (planted(Plant::kIgnoreReturnedOwner) && !view_.is_reachable(peer)) return;
  if (absent_.erase(peer) == 0) return;
  for (auto& [subject, ask] : asks_) {
    if (subject.permit.peer == peer) ask.awaited_since.reset();
  }
}

// Giving up a permit is always safe. The writes that still need one ask for it again.
void Permits::drop_held(NodeId peer) {
  for (auto& [bucket, held] : held_)
    std::erase_if(held, [peer](const Permit& permit) { return permit.peer == peer; });
}

void Permits::drop_held_and_wanted(NodeId peer) {
  drop_held(peer);
  std::erase_if(asks_, [peer](const auto& ask) { return ask.first.permit.peer == peer && ask.first.bucket; });
}

void Permits::reset() {
  for (auto& [bucket, held] : held_) held.clear();
  asks_.clear();
  if (planted(Plant::kNoPermitsReset)) return;
  for (const Member& member : view_.ring().description().members) {
    if (member.node != view_.self()) asks_.try_emplace({{member.node}});
  }
}

// The others give this node up no earlier than that. Its own patience with them begins anew.
void Permits::notice_stall(Time now) {
  const std::optional<Time> before = std::exchange(running_at_, now);
  if (!before || now < *before + kSilenceMax) return;
  if (planted(Plant::kKeepPermitsAfterStall)) return;
  last_interrupted_ = last_write_;
  absent_ = unreachable_;
  reset();
  for (auto& [subject, ask] : asks_) {
    if (upgraded_.contains(subject.permit.peer)) ask.awaited_since = now;
  }
  due_at_ = Time::min();
}

bool Permits::on_ring(Time now, MessageOutbox& outbox) {
  const RingDescription& ring = view_.ring().description();
  const auto is_no_member = [&ring](NodeId node) { return ring.find_member(node) == nullptr; };
  const auto is_gone = [&](const auto& entry) {
    const Subject& subject = entry.first;
    return is_no_member(subject.permit.peer) ||
           (subject.bucket && ring.find_stored_bucket(*subject.bucket) == nullptr);
  };
  std::erase_if(held_, [&ring](const auto& held) { return ring.find_stored_bucket(held.first) == nullptr; });
  for (auto& [bucket, held] : held_)
    std::erase_if(held, [&](const Permit& permit) { return is_no_member(permit.peer); });
  std::erase_if(asks_, is_gone);
  std::erase_if(debts_, is_gone);
  std::erase_if(absent_, is_no_member);

  // The requests that were sent by the older ring may be refused.
  for (auto& [subject, ask] : asks_) ask.request = 0;
  const uint64_t owner_lists = hash_of_owner_lists(view_.ring());
  const bool have_changed = std::exchange(owner_lists_, owner_lists) != owner_lists;
  if (have_changed && !planted(Plant::kKeepPermitsOfOldRing)) reset();
  advance(now, outbox);
  return have_changed;
}

void Permits::on_view(Time now, MessageOutbox& outbox) {
  const std::set<NodeId> were_unreachable = std::exchange(unreachable_, {});
  upgraded_.clear();
  for (const Member& member : view_.ring().description().members) {
    const NodeId node = member.node;
    if (view_.cluster_view().runs_this_release(node)) upgraded_.insert(node);
    if (view_.is_reachable(node)) {
      if (were_unreachable.contains(node)) note_presence(node);
      continue;
    }
    unreachable_.insert(node);
    if (were_unreachable.contains(node)) continue;
    absent_.insert(node);
    drop_held_and_wanted(node);  // It may stand in for this node.
  }
  advance(now, outbox);
}

// The new boot doesn't know which buckets take updates.
void Permits::on_boot(NodeId node) {
  if (!planted(Plant::kKeepPermitsOfOldBoot)) drop_held_and_wanted(node);
}

void Permits::on_link_restored(NodeId node, Time now, MessageOutbox& outbox) {
  for (auto& [subject, ask] : asks_) {
    if (subject.permit.peer == node) ask.request = 0;
  }
  advance(now, outbox);
}

bool Permits::tick(Time now, MessageOutbox& outbox) {
  notice_stall(now);
  if (now < due_at_) return false;
  for (const auto& [subject, ask] : asks_) {
    if (now >= gives_up_at(subject, ask)) absent_.insert(subject.permit.peer);
  }
  advance(now, outbox);
  return true;
}

}  // namespace ringkv
