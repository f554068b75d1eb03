#include "client/api/admin/joined.h"

#include <algorithm>
#include <vector>

#include "client/api/admin/counted.h"
#include "ringkv/text.h"

namespace ringkv {
namespace {

bool is_passing(const std::string& status) { return status == "joining" || status == "leaving"; }

// What a leaver keeps until others have it.
std::string held_by(const MemberInfo& member) {
  if (member.state == "down") return ", and can't be reached";
  std::string held;
  if (const uint64_t hints = member.hints.value_or(0); hints > 0) held = counted(hints, "hint");
  if (member.handover_partitions)
    held +=
        (held.empty() ? "" : " and ") + ("copies of " + counted(*member.handover_partitions, "partition"));
  return held.empty() ? "" : ": it still has to hand over " + held;
}

std::string taken_over_by(const MemberInfo& member) {
  return "has taken over " + std::to_string(member.takeover_ready.value_or(0)) + " of " +
         counted(member.takeover_partitions.value_or(0), "partition");
}

std::optional<std::string> passing(const MemberInfo& member) {
  const std::string& how = is_passing(member.state) ? member.state : member.status;
  if (!is_passing(how)) return std::nullopt;
  if (how == "leaving") return member.name + " is leaving" + held_by(member);
  return member.name + " is joining" + (member.takeover_partitions ? ", and " + taken_over_by(member) : "");
}

std::string change(const ClusterStatus& status) {
  std::string text = "a change of the ring is under way in epoch " + std::to_string(status.epoch);
  for (const MemberInfo& member : status.members) {
    if (member.takeover_partitions && *member.takeover_partitions != member.takeover_ready.value_or(0))
      return text + "; " + member.name + " " + taken_over_by(member);
  }
  return text;
}

// What a member that is down said last is no news: the node asked may be the one that is cut off.
std::optional<std::string> missing_majority(const ClusterStatus& status) {
  std::vector<std::string> without;
  for (const MemberInfo& member : status.members) {
    if (member.state == "down" || !member.epoch || *member.epoch < status.epoch)
      without.push_back(member.name);
  }
  const size_t members = status.members.size();
  if (without.size() * 2 < members) return std::nullopt;
  return "epoch " + std::to_string(status.epoch) + " is known to only " +
         std::to_string(members - without.size()) + " of " + counted(members, "member") +
         "; missing: " + short_list(without);
}

std::optional<std::string> newer_ring(const ClusterStatus& status) {
  for (const MemberInfo& member : status.members) {
    if (member.epoch && *member.epoch > status.epoch)
      return "the node asked is at epoch " + std::to_string(status.epoch) + ", " + member.name +
             " at epoch " + std::to_string(*member.epoch);
  }
  return std::nullopt;
}

std::string refill_of(const MemberInfo& member) {
  return counted(member.incomplete_partitions.value_or(0), "partition") +
         " to refill; see `kvctl transfers`, or `kvctl repair --accept-loss` if too few copies are left";
}

std::optional<std::string> missing_vote(const ClusterStatus& status, const MemberInfo& member) {
  if (member.voter.value_or(true) || member.status == "lost") return std::nullopt;
  const std::string text = member.name + " has no vote yet";
  if (member.cut_off) return text + ", and it is cut off from the node asked";
  if (member.state == "down") return text + ", and it is down";
  if (member.incomplete_partitions.value_or(0) > 0) return text + ": it has " + refill_of(member);
  if (status.stage == "planned")
    return text + ", and gets none while a plan is drafted; commit or cancel the plan";
  return text;
}

std::string not_a_member(const ClusterStatus& status, const std::string& name) {
  if (std::find(status.waiting.begin(), status.waiting.end(), name) != status.waiting.end())
    return name + " waits for a plan: `kvctl plan join " + name + "`, then `kvctl plan commit`";
  std::vector<std::string> names;
  for (const MemberInfo& member : status.members) names.push_back(member.name);
  const std::optional<std::string> meant = nearest(name, names);
  return name + " is not a member" + (meant ? "; the closest name is " + *meant : "");
}

std::optional<std::string> missing_of_member(const ClusterStatus& status, const MemberInfo& member) {
  if (member.status == "lost") return member.name + " was declared lost";
  if (member.cut_off) return member.name + " is cut off from the node asked";
  if (member.state == "down") return member.name + " is down";
  if (member.stale) return member.name + " does not respond";
  if (auto why = passing(member)) return why;
  if (auto why = missing_vote(status, member)) return why;
  if (member.epoch.value_or(0) < status.epoch)
    return member.name + " has not yet reached epoch " + std::to_string(status.epoch);
  // Partitions that it takes over in another node's change count as incomplete too.
  if (member.incomplete_partitions.value_or(0) + member.takeover_ready.value_or(0) >
      member.takeover_partitions.value_or(0))
    return member.name + " has " + refill_of(member);
  return std::nullopt;
}

}  // namespace

std::optional<std::string> missing_for_stable_ring(const ClusterStatus& status) {
  for (const MemberInfo& member : status.members) {
    if (auto why = passing(member)) return why;
  }
  if (auto why = newer_ring(status)) return why;
  if (status.change_under_way) return change(status);
  return missing_majority(status);
}

std::optional<std::string> missing_for_joined(const ClusterStatus& status) {
  if (auto why = missing_for_stable_ring(status)) return why;
  for (const MemberInfo& member : status.members) {
    if (auto why = missing_vote(status, member)) return why;
  }
  return std::nullopt;
}

std::optional<std::string> missing_for_joined(const ClusterStatus& status, const std::string& name) {
  const auto member = std::find_if(status.members.begin(), status.members.end(),
                                   [&](const MemberInfo& one) { return one.name == name; });
  if (member == status.members.end()) return not_a_member(status, name);
  if (auto why = missing_of_member(status, *member)) return why;
  if (auto why = newer_ring(status)) return why;
  return missing_majority(status);
}

std::optional<std::string> missing_members(const ClusterStatus& status, uint32_t wanted) {
  std::vector<std::string> joined;
  constexpr size_t kPassingNamedMax = 12;
  std::string others;
  size_t passing_members = 0;
  for (const MemberInfo& member : status.members) {
    if (const auto why = passing(member)) {
      if (++passing_members <= kPassingNamedMax) others += "; " + *why;
    } else if (member.status != "lost") {
      joined.push_back(member.name);
    }
  }
  if (joined.size() >= wanted) return std::nullopt;
  if (passing_members > kPassingNamedMax)
    others += "; and " + std::to_string(passing_members - kPassingNamedMax) + " more";
  if (!status.waiting.empty()) others += "; waiting for a plan: " + short_list(status.waiting);
  return "the ring has " + std::to_string(joined.size()) + " of " + counted(wanted, "member") + " (" +
         short_list(joined) + ")" + others;
}

}  // namespace ringkv
