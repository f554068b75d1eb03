#include "replication/topology/ring_changes.h"

#include <algorithm>
#include <array>
#include <set>
#include <span>
#include <string>
#include <utility>

#include "base/plants.h"
#include "base/ring/sites.h"
#include "base/text.h"
#include "replication/topology/member_tables.h"
#include "replication/topology/plan_target.h"
#include "replication/topology/site_edits.h"

namespace ringkv {
namespace {

bool is_same_directory(const Member* known, const Member& joiner) {
  return known != nullptr && known->node == joiner.node && known->disk == joiner.disk;
}

// One change at a time, and one that a leaver has left behind comes to its end first.
Status check_may_begin(const RingDescription& ring) {
  if (!ring.open) return forbidden("the cluster has no data yet, so nodes join it without a plan");
  if (Status status = check_no_change(ring); !status.ok()) return status;
  if (Status status = check_no_leaver(ring); !status.ok()) return status;
  return check_no_plan(ring);
}

// A new site changes every quorum, so an operator must see the forecast first.
Status check_site_has_copies(const RingDescription& ring, const Member& joiner) {
  if (!ring.open || !founds_site(ring, joiner)) return {};
  return unavailable(cat("site ", joiner.site, " is new, so a plan must add its nodes: run `kvctl plan join ",
                         joiner.name, "`, and then `kvctl plan commit`"));
}

// A member that owns no partition holds no copy.
Status check_enough_stay(const RingDescription& ring, const std::vector<std::string>& leaving) {
  for (const SiteTable& table : site_tables(ring)) {
    std::set<uint16_t> left(table.owners.begin(), table.owners.end());
    std::erase_if(left, [&](uint16_t owner) {
      return std::find(leaving.begin(), leaving.end(), ring.members[owner].name) != leaving.end();
    });
    if (left.size() >= table.replicas) continue;
    if (planted(Plant::kAutoRemoveSite) && !ring.other_sites.empty()) continue;
    return forbidden(cat("no node is removed automatically: only ", left.size(),
                         " members would be left for ", table.replicas, " copies of a key",
                         ring.other_sites.empty() ? "" : " in site " + site_name(table, ring.members)));
  }
  return {};
}

// Whoever joins is a member from now on, without partitions and without a vote until the end.
void add_joiner(RingDescription& ring, Member joiner) {
  const std::vector<Member> before = ring.members;
  joiner.status = MemberStatus::kJoining;
  joiner.voter = false;
  insert_in_order(ring.members, joiner);
  renumber_tables(ring, before);
}

// Votes stay where they are: they come and go one an epoch (voting(), removed()), so that the majorities of
// neighbouring epochs meet, which a voter that has forgotten what it promised relies on
// (gossip/older_copy.h). all_voting() keeps that promise in another way (node/membership/vote_gate.h).
void keep_votes(const std::vector<Member>& before, std::vector<Member>& after) {
  for (Member& member : after) {
    const Member* same = find_in(before, member.name);
    member.voter = same != nullptr && same->voter;
  }
}

// Applies `edit` to the list of members, and to the one that a change leads to. The owners stay the same.
template <class Edit>
void edit_members(RingDescription& ring, const Edit& edit) {
  const std::vector<Member> before = ring.members;
  edit(ring.members);
  renumber_tables(ring, before);
  if (!ring.change) return;
  const std::vector<Member> after = ring.change->members;
  edit(ring.change->members);
  std::vector<SiteTable> tables = site_tables(*ring.change);
  for (SiteTable& table : tables) table.owners = renumbered(table.owners, after, ring.change->members);
  set_site_tables(*ring.change, std::move(tables));
}

RingDescription with_change_ended(RingDescription ring) {
  RingChange change = std::move(*ring.change);
  keep_votes(ring.members, change.members);
  ring.members = std::move(change.members);
  set_site_tables(ring, site_tables(change));
  ring.change.reset();
  return ring;
}

RingDescription with_change_cancelled(RingDescription ring) {
  const std::vector<Member> before = ring.members;
  std::erase_if(ring.members, [&ring](const Member& member) {
    return member.status == MemberStatus::kJoining && !is_queued(ring, member);
  });
  renumber_tables(ring, before);
  // Beside one that was leaving before, and owns nothing any more, only a replacement can have begun.
  const auto is_replaced = [&](const Member& member) {
    return find_in(std::as_const(ring.change->members), member.name) == nullptr;
  };
  const bool replaces = std::any_of(ring.members.begin(), ring.members.end(), is_replaced);
  const std::vector<bool> owns = owning_members(ring);
  for (size_t i = 0; i < ring.members.size(); ++i) {
    if (ring.members[i].status == MemberStatus::kJoining) continue;
    if (owns[i] || !replaces || is_replaced(ring.members[i])) ring.members[i].status = MemberStatus::kNormal;
  }
  ring.change.reset();
  return ring;
}

Result<RingDescription> with_begun_steps(const RingDescription& ring, std::span<const PlanStep> steps) {
  if (Status status = check_may_begin(ring); !status.ok()) return status;
  Result<RingChange> change = plan_target(ring, steps);
  if (!change.ok()) return change.status();
  return with_begun(ring, *std::move(change));
}

Result<RingDescription> with_begun_step(const RingDescription& ring, const PlanStep& step) {
  return with_begun_steps(ring, std::array{step});
}

// As one that waits, whether it has waited or not.
Result<RingDescription> with_waiting(RingDescription ring, Member joiner) {
  if (Status status = check_may_begin(ring); !status.ok()) return status;
  if (Status status = check_joiner(ring, joiner); !status.ok()) return status;
  joiner.voter = true;
  joiner.status = MemberStatus::kNormal;
  std::erase_if(ring.waiting, [&](const Member& one) { return one.name == joiner.name; });
  insert_in_order(ring.waiting, joiner);
  return ring;
}

Result<RingDescription> with_begun_joins(RingDescription ring, const std::vector<Member>& joiners) {
  std::vector<PlanStep> steps;
  for (const Member& joiner : joiners) {
    if (is_same_directory(ring.find_member(joiner.name), joiner)) continue;
    if (Status status = check_site_has_copies(ring, joiner); !status.ok()) return status;
    Result<RingDescription> waiting = with_waiting(std::move(ring), joiner);
    if (!waiting.ok()) return waiting.status();
    ring = *std::move(waiting);
    steps.emplace_back(PlanJoin{joiner.name});
  }
  if (steps.empty()) return ring;
  Result<RingDescription> next = with_begun_steps(ring, steps);
  if (next.ok()) next->auto_removed = 0;
  return next;
}

Result<RingDescription> with_begun_replace(const RingDescription& ring, const std::string& old_name,
                                           const Member& joiner) {
  if (is_same_directory(ring.find_member(joiner.name), joiner)) return ring;
  const Result<RingDescription> waiting = with_waiting(ring, joiner);
  if (!waiting.ok()) return waiting.status();
  return with_begun_step(*waiting, PlanReplace{old_name, joiner.name, true});
}

Result<RingDescription> with_begun_leave(const RingDescription& ring, const std::string& name) {
  const Member* member = ring.find_member(name);
  if (member != nullptr && member->status == MemberStatus::kLeaving) return ring;
  return with_begun_step(ring, PlanLeave{name});
}

Result<RingDescription> with_begun_auto_removal(const RingDescription& ring,
                                                const std::vector<std::string>& names) {
  if (Status status = check_auto_removal(ring, names); !status.ok()) return status;
  std::vector<PlanStep> steps;
  for (const std::string& name : names) steps.emplace_back(PlanLeave{name, true});
  return with_begun_steps(ring, steps);
}

Result<RingDescription> with_begun_weight(const RingDescription& ring, const std::string& name,
                                          double weight) {
  const Member* member = find_in(ring.change ? ring.change->members : ring.members, name);
  if (member != nullptr && member->weight == weight) return ring;
  return with_begun_step(ring, PlanWeight{name, weight});
}

Result<RingDescription> with_removed(RingDescription ring, std::string_view name) {
  if (Status status = check_no_change(ring); !status.ok()) return status;
  const Member* member = ring.find_member(name);
  if (member == nullptr) return ring;
  if (member->status != MemberStatus::kLeaving)
    return forbidden(cat(name, " owns partitions: `kvctl plan leave ", name, "` moves them first"));
  const std::vector<Member> before = ring.members;
  std::erase_if(ring.members, [&](const Member& one) { return one.name == name; });
  renumber_tables(ring, before);
  return ring;
}

Result<RingDescription> with_vote(RingDescription ring, std::string_view name) {
  Member* member = find_in(ring.members, name);
  if (member == nullptr || member->voter || member->status != MemberStatus::kNormal) return ring;
  if (Status status = check_no_change(ring); !status.ok()) return status;
  member->voter = true;
  return ring;
}

}  // namespace

Status check_no_change(const RingDescription& ring) {
  if (!ring.change) return {};
  return unavailable(cat("another change of the ring is under way (epoch ", ring.epoch,
                         "): `kvctl plan show` shows its progress",
                         ring.change->switched ? "" : ", and `kvctl plan cancel` undoes it"));
}

Status check_no_leaver(const RingDescription& ring) {
  for (const Member& member : ring.members) {
    if (member.status == MemberStatus::kLeaving)
      return unavailable(cat(member.name, " is still leaving, and `kvctl plan show` says what it waits for: ",
                             "until it is gone only members that are down can be replaced"));
  }
  return {};
}

Status check_no_plan(const RingDescription& ring) {
  if (!ring.plan) return {};
  return unavailable(
      cat("a plan is drafted (epoch ", ring.epoch,
          "): `kvctl plan show` shows it, `plan commit` starts it, `plan cancel` discards it"));
}

Status check_may_join(const RingDescription& ring, const Member& joiner) {
  if (is_same_directory(ring.find_member(joiner.name), joiner)) return {};
  if (Status status = check_joiner(ring, joiner); !status.ok()) return status;
  if (Status status = check_site_has_copies(ring, joiner); !status.ok()) return status;
  if (ring.open) return check_may_begin(ring);
  if (Status status = check_no_change(ring); !status.ok()) return status;
  return check_no_plan(ring);
}

// A drafted plan names all members, so it would not fit any more.
bool may_queue(const RingDescription& ring, const Member& joiner) {
  if (!ring.open || ring.plan || (check_no_change(ring).ok() && check_no_leaver(ring).ok())) return false;
  return check_joiner(ring, joiner).ok() && !founds_site(ring, joiner) &&
         site_named(ring, joiner.site).number != kNoSite;
}

// A member that joins with a change is a normal one among the members that the change leads to.
bool is_queued(const RingDescription& ring, const Member& member) {
  const Member* after = ring.change ? find_in(ring.change->members, member.name) : &member;
  return after != nullptr && after->status == MemberStatus::kJoining;
}

RingDescription without_queued(RingDescription ring) {
  std::set<std::string> names;
  for (const Member& member : ring.members) {
    if (is_queued(ring, member)) names.insert(member.name);
  }
  edit_members(ring, [&names](std::vector<Member>& members) {
    std::erase_if(members, [&names](const Member& member) { return names.contains(member.name); });
  });
  return ring;
}

RingEdit queued_join(const Member& joiner) {
  return [joiner](RingDescription ring) -> Result<RingDescription> {
    if (!may_queue(ring, joiner)) return begun_join(joiner)(ring);
    Member queued = joiner;
    queued.status = MemberStatus::kJoining;
    queued.voter = false;
    std::erase_if(ring.waiting, [&](const Member& one) { return one.name == joiner.name; });
    edit_members(ring, [&queued](std::vector<Member>& members) { insert_in_order(members, queued); });
    if (Status status = check_hosts(ring.members); !status.ok()) return status;
    return ring;
  };
}

RingEdit begun_queued_joins() {
  return [](const RingDescription& ring) -> Result<RingDescription> {
    RingDescription without = without_queued(ring);
    if (without == ring || !check_may_begin(ring).ok()) return ring;
    Result<RingDescription> next = with_begun_steps(ring, {});
    if (!next.ok()) return without;
    next->auto_removed = 0;
    return next;
  };
}

RingEdit cancelled_queued_join(std::string_view name) {
  return [name = std::string(name)](RingDescription ring) -> Result<RingDescription> {
    const Member* joiner = ring.find_member(name);
    if (joiner == nullptr || !is_queued(ring, *joiner) || ring.plan) return ring;
    edit_members(ring, [&name](std::vector<Member>& members) {
      std::erase_if(members, [&name](const Member& member) { return member.name == name; });
    });
    return ring;
  };
}

Status check_own_leave(const RingDescription& ring, const Member& leaver) {
  const auto staying = std::count_if(ring.members.begin(), ring.members.end(), [&](const Member& member) {
    return member.site == leaver.site && member.node != leaver.node && !member.lost &&
           member.status != MemberStatus::kLeaving;
  });
  const uint32_t copies = std::max(site_named(ring, leaver.site).replicas, 1U);
  if (staying >= copies) return {};
  return forbidden(cat(leaver.name, " stays a member, because only ", staying, " would be left for ", copies,
                       copies == 1 ? " copy" : " copies", " of a key",
                       ring.other_sites.empty() ? "" : " in site " + leaver.site,
                       "; close it instead, or lower the copies with `kvctl plan replicas`"));
}

RingEdit begun_own_leave(std::string_view name) {
  return [name = std::string(name)](const RingDescription& ring) -> Result<RingDescription> {
    const Member* leaver = ring.find_member(name);
    if (leaver == nullptr || leaver->status == MemberStatus::kLeaving) return ring;
    for (const Status& status : {check_own_leave(ring, *leaver), check_no_change(ring), check_no_leaver(ring),
                                 check_no_plan(ring)}) {
      if (!status.ok()) return status;
    }
    Result<RingChange> change = plan_target(ring, std::array<PlanStep, 1>{PlanLeave{name}});
    if (!change.ok()) return change.status();
    return with_begun(ring, *std::move(change));
  };
}

RingDescription with_begun(RingDescription ring, RingChange change) {
  ring.plan.reset();
  for (const Member& after : change.members) {
    if (ring.find_member(after.name) != nullptr) continue;
    std::erase_if(ring.waiting, [&](const Member& one) { return one.name == after.name; });
    add_joiner(ring, after);
  }
  for (Member& member : ring.members) {
    const Member* after = find_in(std::as_const(change.members), member.name);
    if (after == nullptr || after->status == MemberStatus::kLeaving) member.status = MemberStatus::kLeaving;
  }
  ring.change = std::move(change);
  return ring.open ? ring : with_change_ended(std::move(ring));
}

RingEdit begun_leave(std::string_view name) {
  return [name = std::string(name)](const RingDescription& ring) { return with_begun_leave(ring, name); };
}

RingEdit begun_join(const Member& joiner) { return begun_joins({joiner}); }

RingEdit begun_joins(std::vector<Member> joiners) {
  return
      [joiners = std::move(joiners)](const RingDescription& ring) { return with_begun_joins(ring, joiners); };
}

RingEdit begun_replace(std::string_view old_name, const Member& joiner) {
  return [old_name = std::string(old_name), joiner](const RingDescription& ring) {
    return with_begun_replace(ring, old_name, joiner);
  };
}

Status check_auto_removal(const RingDescription& ring, const std::vector<std::string>& names) {
  if (Status status = check_may_begin(ring); !status.ok()) return status;
  size_t voters = 0;
  size_t found = 0;
  for (const Member& member : ring.members) {
    if (member.lost)
      return forbidden(cat(
          member.name, " was declared lost, and an operator must remove or replace it with `kvctl plan`"));
    const bool goes = std::find(names.begin(), names.end(), member.name) != names.end();
    found += goes && member.status == MemberStatus::kNormal ? 1 : 0;
    voters += member.voter && !goes ? 1 : 0;
  }
  if (names.empty() || found != names.size())
    return forbidden("not all of them are members that could leave");
  if (voters == 0) return forbidden("no voter would be left");
  if (Status status = check_enough_stay(ring, names); !status.ok()) return status;
  const size_t there_were = ring.members.size() + ring.auto_removed;
  if (2 * (ring.auto_removed + found) >= there_were) {
    return forbidden(cat("no node is removed automatically: with ", found, " more, ",
                         ring.auto_removed + found, " of ", there_were,
                         " would be gone, which is not a minority, so an operator must decide"));
  }
  return {};
}

RingEdit begun_auto_removal(uint64_t epoch, std::vector<std::string> names) {
  return [epoch, names = std::move(names)](const RingDescription& ring) -> Result<RingDescription> {
    if (ring.epoch != epoch) return ring;
    return with_begun_auto_removal(ring, names);
  };
}

RingEdit begun_weight(std::string_view name, double weight) {
  return [name = std::string(name), weight](const RingDescription& ring) {
    return with_begun_weight(ring, name, weight);
  };
}

RingEdit switched(uint64_t epoch) {
  return [epoch](const RingDescription& ring) -> Result<RingDescription> {
    RingDescription next = ring;
    if (ring.epoch == epoch && next.change) next.change->switched = true;
    if (planted(Plant::kTwoEpochCutover) && ring.epoch == epoch && next.change)
      return with_change_ended(std::move(next));
    return next;
  };
}

RingEdit finished(uint64_t epoch) {
  return [epoch](const RingDescription& ring) -> Result<RingDescription> {
    if (ring.epoch != epoch || !ring.change || !ring.change->switched) return ring;
    return with_change_ended(ring);
  };
}

RingEdit cancelled(uint64_t epoch) {
  return [epoch](const RingDescription& ring) -> Result<RingDescription> {
    if (ring.epoch != epoch || !ring.change) return ring;
    if (ring.change->switched)
      return forbidden(
          "it is too late to cancel, because the new owners already serve reads: undo the change with "
          "another plan");
    return with_change_cancelled(ring);
  };
}

RingEdit voting(std::string_view name) {
  return [name = std::string(name)](const RingDescription& ring) { return with_vote(ring, name); };
}

RingEdit all_voting(uint64_t epoch, std::vector<std::string> names) {
  return [epoch, names = std::move(names)](const RingDescription& ring) {
    Result<RingDescription> next = ring;
    for (const std::string& name : names) {
      if (ring.epoch == epoch && next.ok()) next = with_vote(*std::move(next), name);
    }
    return next;
  };
}

RingEdit removed(std::string_view name) {
  return [name = std::string(name)](const RingDescription& ring) { return with_removed(ring, name); };
}

RingEdit removed_unheard(std::string_view name) {
  return [name = std::string(name)](const RingDescription& ring) {
    const bool goes = ring.find_member(name) != nullptr;
    Result<RingDescription> next = with_removed(ring, name);
    if (next.ok() && goes) ++next->auto_removed;
    return next;
  };
}

}  // namespace ringkv
