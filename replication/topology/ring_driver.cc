#include "replication/topology/ring_driver.h"

#include <algorithm>
#include <iterator>

#include "base/plants.h"
#include "base/ring/unmoved_rings.h"
#include "base/text.h"
#include "replication/protocol/site_counts.h"
#include "replication/ring/preference_list.h"
#include "replication/topology/join_batch.h"
#include "replication/topology/member_tables.h"
#include "replication/topology/ring_changes.h"

namespace ringkv {

void RingDriver::set_ring(const RingView& view, Time now) {
  const bool is_unmoved = ring_ && moves_nothing(*ring_, view.ring().description());
  ring_ = view.ring().description();
  if (is_unmoved) return;
  first_epoch_ = view.ring().epoch();
  since_ = now;
  gaining_.clear();
  moving_lists_.clear();
  const RingDescription& ring = view.ring().description();
  // Leavers go one an epoch, and don't each wait anew. During a change nobody looks whether they are back.
  std::erase_if(unreachable_since_, [&](const auto& one) {
    const Member* member = ring.find_member(one.first);
    return ring.change || member == nullptr || member->status != MemberStatus::kLeaving;
  });
  if (!ring.change) return;
  for (Partition partition = 0; partition < view.ring().partitions(); ++partition) {
    const WriteLists lists = view.write_lists(partition);
    if (lists.next.empty()) continue;
    moving_lists_.emplace(lists.present, partition);
    for (const NodeId node : lists.next) {
      const bool is_gained = !view.ring().is_present_owner(node, partition);
      if (takes_over(is_gained, view.ring().lists_shrink())) gaining_.insert(node);
    }
  }
}

// Who won't be a member by the next ring doesn't propose it (ring_changer.h).
bool RingDriver::is_own_turn(const RingView& view, Time now) const {
  const RingDescription& ring = view.ring().description();
  const auto stays = [&](const Member& member) {
    return !ring.change || std::any_of(ring.change->members.begin(), ring.change->members.end(),
                                       [&](const Member& next) { return next.node == member.node; });
  };
  std::vector<NodeId> voters;
  for (const Member& member : ring.members) {
    if (member.voter && stays(member) && view.is_reachable(member.node)) voters.push_back(member.node);
  }
  if (voters.empty()) return false;
  const auto turn = static_cast<uint64_t>((now - since_) / kTurn);
  return voters[turn % voters.size()] == view.self();
}

bool RingDriver::all_ready(const RingView& view, const StateOf& state_of) const {
  return std::all_of(gaining_.begin(), gaining_.end(), [&](NodeId node) {
    const PeerState* state = state_of(node);
    return state != nullptr && state->ready_epoch >= first_epoch_ &&
           state->ready_epoch <= view.ring().epoch();
  });
}

// It was ready, and may never be back. Before the switch the change can be cancelled; after it those keys
// could not be read.
bool RingDriver::misses_a_gainer(const RingView& view) const {
  const auto is_reachable = [&](NodeId node) { return view.is_reachable(node); };
  const auto is_missed = [&](NodeId node) { return gaining_.contains(node) && !is_reachable(node); };
  if (std::all_of(gaining_.begin(), gaining_.end(), is_reachable)) return false;
  std::vector<SiteNumber> scopes = {kNoSite};
  for (const Ring::Site& site : view.ring().sites()) scopes.push_back(site.number);
  for (Partition partition = 0; partition < view.ring().partitions(); ++partition) {
    for (const SiteNumber site : scopes) {
      const std::vector<NodeId> next = view.write_lists(partition, site).next;
      const auto reachable = static_cast<size_t>(std::count_if(next.begin(), next.end(), is_reachable));
      if (2 * reachable <= next.size() && std::any_of(next.begin(), next.end(), is_missed)) return true;
    }
  }
  return false;
}

bool RingDriver::all_have_switched(const RingView& view, const StateOf& state_of) const {
  const auto has_switched = [&](NodeId node) {
    const PeerState* state = state_of(node);
    return state != nullptr && state->epoch >= first_epoch_;
  };
  const std::vector<Member>& members = view.ring().description().members;
  const bool all_up = std::all_of(members.begin(), members.end(), [&](const Member& member) {
    if (!view.is_reachable(member.node)) return true;
    // Once the change has ended, the new owners no longer wait for those writes.
    return has_switched(member.node) && !state_of(member.node)->writes_former_keys;
  });
  return all_up && std::all_of(moving_lists_.begin(), moving_lists_.end(), [&](const auto& moving) {
           const std::vector<NodeId>& owners = moving.first;
           const auto switched = std::count_if(owners.begin(), owners.end(), has_switched);
           if (static_cast<uint32_t>(switched) < view.holders_for_confirmation(owners)) return false;
           if (planted(Plant::kFinishGlobally)) return true;
           return each_site_has_its_count(view.ring(), view.ring().preference_list(moving.second),
                                          LocalQuorums::kReads, has_switched);
         });
}

bool RingDriver::is_given_up(const RingView& view, NodeId node, Time now) {
  if (!view.answers(node))
    return now >= unreachable_since_.try_emplace(node, now).first->second + kGivenUpAfter;
  unreachable_since_.erase(node);
  return false;
}

std::optional<NodeId> RingDriver::given_up(const RingView& view, Time now) {
  const auto lost = std::find_if(gaining_.begin(), gaining_.end(),
                                 [&](NodeId node) { return is_given_up(view, node, now); });
  return lost == gaining_.end() ? std::nullopt : std::optional(*lost);
}

// Where owners are lost, the only copy may lie with somebody who owns it no more: whoever is to own it takes
// that before anybody asks it.
bool RingDriver::has_untaken(const RingView& view, const StateOf& state_of) const {
  const std::vector<Member>& members = view.ring().description().members;
  if (std::none_of(members.begin(), members.end(), [](const Member& member) { return member.lost; }))
    return false;
  return std::any_of(members.begin(), members.end(), [&](const Member& member) {
    const PeerState* state = state_of(member.node);
    return view.answers(member.node) && (!is_of_now(view, member, state) || state->former_untaken > 0);
  });
}

std::optional<RingDriver::Step> RingDriver::next_of_begun(const RingView& view, const StateOf& state_of,
                                                          Time now) {
  const uint64_t epoch = view.ring().epoch();
  if (const std::optional<NodeId> lost = given_up(view, now)) {
    return Step{cancelled(epoch),
                cat("the change of the ring is cancelled: ", view.name_of(*lost),
                    ", which was to take over partitions, has been unreachable for ",
                    std::chrono::duration_cast<std::chrono::minutes>(kGivenUpAfter).count(), " minutes")};
  }
  if (!all_ready(view, state_of) || has_untaken(view, state_of) || misses_a_gainer(view)) return std::nullopt;
  return Step{switched(epoch), "reads are switched to the new owners"};
}

bool RingDriver::is_of_now(const RingView& view, const Member& member, const PeerState* state) const {
  return state != nullptr && view.answers(member.node) && state->epoch >= first_epoch_;
}

bool RingDriver::has_left(const RingView& view, const Member& member, const PeerState* state) const {
  if (member.status != MemberStatus::kLeaving || !is_of_now(view, member, state)) return false;
  bool has_hints = state->hints > 0;
  if (planted(Plant::kLeaveWithHints)) has_hints = false;
  bool has_untaken = state->former_untaken > 0;
  if (planted(Plant::kLeaveUntaken)) has_untaken = false;
  return !has_hints && !has_untaken;
}

// A draft is meant for the epoch that it was made in.
bool RingDriver::may_vote(const RingView& view, const Member& member, const PeerState* state) const {
  const RingDescription& ring = view.ring().description();
  return !ring.plan && !member.voter && !member.lost && member.status == MemberStatus::kNormal &&
         is_of_now(view, member, state) && state->incomplete_partitions == 0;
}

// Voters that can be reached now: what the others said last may be long ago.
std::vector<NodeId> RingDriver::given_up_by(const RingView& view, const Member& member,
                                            const StateOf& state_of) {
  std::vector<NodeId> voters;
  for (const Member& voter : view.ring().description().members) {
    const PeerState* state = state_of(voter.node);
    if (!voter.voter || state == nullptr || !view.is_reachable(voter.node)) continue;
    if (std::find(state->given_up.begin(), state->given_up.end(), member.node) != state->given_up.end())
      voters.push_back(voter.node);
  }
  return voters;
}

bool RingDriver::is_given_up_by_majority(const RingView& view, const Member& member,
                                         const StateOf& state_of) {
  const std::vector<Member>& members = view.ring().description().members;
  const auto voters = static_cast<size_t>(
      std::count_if(members.begin(), members.end(), [](const Member& one) { return one.voter; }));
  const std::vector<NodeId> agreed = given_up_by(view, member, state_of);
  return !view.is_reachable(member.node) && 2 * agreed.size() > voters &&
         std::find(agreed.begin(), agreed.end(), view.self()) != agreed.end();
}

// All at once: to the placer one that is absent and stays would be as good a place as any.
std::optional<RingDriver::Step> RingDriver::next_of_absent(const RingView& view, const StateOf& state_of) {
  const RingDescription& ring = view.ring().description();
  std::vector<std::string> names;
  std::vector<NodeId> gone;
  std::string agreed;
  for (const Member& member : ring.members) {
    if (view.is_reachable(member.node)) continue;
    if (!is_given_up_by_majority(view, member, state_of)) return std::nullopt;
    names.push_back(member.name);
    gone.push_back(member.node);
    agreed = view.names_of(given_up_by(view, member, state_of));
  }
  if (names.empty()) return std::nullopt;
  const bool one = names.size() == 1;
  Status may_go = check_auto_removal(ring, names);
  if (may_go.ok() && view.partitions_short_of_owners() > 0)
    may_go = unavailable("some keys would have too few owners left that can be reached");
  for (const Member& member : ring.members) {
    const PeerState* state = state_of(member.node);
    if (!may_go.ok() || !view.is_reachable(member.node) || state == nullptr) continue;
    if (state->incomplete_partitions == 0) continue;
    may_go = unavailable(cat(
        member.name, " is still catching up, so copies can't move; if it waits for the absent nodes, run ",
        "kvctl repair --accept-loss"));
  }
  if (!may_go.ok()) {
    why_absent_stay_ =
        cat(view.names_of(gone), one ? " stays" : " stay", " a member, though a majority hasn't reached ",
            one ? "it" : "them", " for their --auto-remove-after: ", may_go.message());
    return std::nullopt;
  }
  return Step{begun_auto_removal(ring.epoch, std::move(names)),
              cat(view.names_of(gone), one ? " leaves" : " leave",
                  ", since a majority of the voters has not reached ", one ? "it" : "them",
                  " for their --auto-remove-after: ", agreed),
              /*is_loss=*/true};
}

std::optional<RingDriver::Step> RingDriver::next(const RingView& view, const StateOf& state_of, Time now) {
  const RingDescription& ring = view.ring().description();
  why_absent_stay_.clear();
  const bool own_turn = is_own_turn(view, now);
  if (ring.change && !ring.change->switched) {
    std::optional<Step> step = next_of_begun(view, state_of, now);
    return own_turn ? std::move(step) : std::nullopt;
  }
  if (ring.change) {
    if (!own_turn || !all_have_switched(view, state_of)) return std::nullopt;
    return Step{finished(ring.epoch), "the change of the ring is finished"};
  }
  std::optional<Step> step = next_of_members(view, state_of, now);
  if (!step) step = next_of_queued(view, now);
  if (!step) step = next_of_absent(view, state_of);
  return own_turn ? std::move(step) : std::nullopt;
}

// A change with a member that is down could not end, and its cancellation would expel the other joiners too.
std::optional<RingDriver::Step> RingDriver::next_of_queued(const RingView& view, Time now) {
  const RingDescription& ring = view.ring().description();
  if (planted(Plant::kQueuedJoinerStays)) return std::nullopt;
  std::vector<Member> queued;
  std::copy_if(ring.members.begin(), ring.members.end(), std::back_inserter(queued),
               [&ring](const Member& member) { return is_queued(ring, member); });
  if (queued.empty() || ring.plan || !check_no_leaver(ring).ok()) return std::nullopt;
  bool all_answer = true;
  for (const Member& member : queued) {
    if (is_given_up(view, member.node, now)) {
      return Step{
          cancelled_queued_join(member.name),
          cat("the join of ", member.name, " is cancelled, because it has been unreachable for too long")};
    }
    all_answer = all_answer && view.answers(member.node);
  }
  if (!all_answer) return std::nullopt;
  return Step{begun_queued_joins(), cat("data moves to ", names_of(queued))};
}

std::optional<RingDriver::Step> RingDriver::next_vote(const RingView& view, const StateOf& state_of,
                                                      Time now) const {
  const Member* first = nullptr;
  std::vector<std::string> together;
  bool awaits_gossip = false;
  const bool may_batch = view.ring().description().members.size() > kSmallClusterMembers;
  for (const Member& member : view.ring().description().members) {
    const PeerState* state = state_of(member.node);
    if (may_vote(view, member, state)) {
      if (first == nullptr) first = &member;
      if (may_batch) together.push_back(member.name);
    } else if (!member.voter && !member.lost && member.status == MemberStatus::kNormal) {
      awaits_gossip = awaits_gossip || !is_of_now(view, member, state);
    }
  }
  if (first == nullptr || (may_batch && awaits_gossip && now < since_ + kVotesGatherFor)) return std::nullopt;
  if (together.size() < 2) return Step{voting(first->name), cat(first->name, " votes from now on")};
  std::string what = cat(together.size(), " more members vote from now on");
  return Step{all_voting(view.ring().epoch(), std::move(together)), std::move(what)};
}

// Votes are given before they go: or the last voters might go first.
std::optional<RingDriver::Step> RingDriver::next_of_members(const RingView& view, const StateOf& state_of,
                                                            Time now) {
  const std::vector<Member>& members = view.ring().description().members;
  if (std::optional<Step> vote = next_vote(view, state_of, now)) return vote;
  const auto awaits_vote = [&](const Member& member) {
    return may_vote(view, member, state_of(member.node));
  };
  if (std::any_of(members.begin(), members.end(), awaits_vote)) return std::nullopt;
  const bool others_vote = std::any_of(members.begin(), members.end(), [](const Member& member) {
    return member.voter && member.status != MemberStatus::kLeaving;
  });
  std::optional<Step> step;
  for (const Member& member : members) {
    // Who learns of its own removal first ends, and may be the only one to know.
    if (member.status != MemberStatus::kLeaving || member.node == view.self() || !others_vote) continue;
    if (member.lost && !step) step = Step{removed(member.name), cat(member.name, " was declared lost")};
    const PeerState* state = state_of(member.node);
    if (state != nullptr && state->has_never_started() && !view.is_reachable(member.node) && !step)
      step = Step{removed_unheard(member.name), cat(member.name, " was leaving, and has never come up")};
    if ((is_given_up(view, member.node, now) || is_given_up_by_majority(view, member, state_of)) && !step) {
      step = Step{removed_unheard(member.name),
                  cat(member.name, " was leaving, and has been unreachable for too long"),
                  /*is_loss=*/true};
    }
    if (has_left(view, member, state) && !step)
      step = Step{removed(member.name), cat(member.name, " has left")};
  }
  return step;
}

}  // namespace ringkv
