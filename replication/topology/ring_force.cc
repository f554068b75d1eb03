#include "replication/topology/ring_force.h"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

#include "base/ring/sites.h"
#include "base/text.h"
#include "replication/protocol/quorum.h"
#include "replication/protocol/site_counts.h"
#include "replication/ring/ring.h"
#include "replication/topology/member_tables.h"
#include "replication/topology/plan_outline.h"
#include "replication/topology/ring_changes.h"
#include "replication/topology/site_warnings.h"

namespace ringkv {
namespace {

// The lineage: how many times, seconds since 1970, drawn bits.
constexpr uint32_t kRandomBits = 16;
constexpr uint32_t kSecondsBits = 32;
constexpr WallMicros kMicrosPerSecond = 1'000'000;

uint64_t next_lineage(uint64_t lineage, WallMicros now, uint16_t random) {
  const uint64_t times = (lineage >> (kSecondsBits + kRandomBits)) + 1;
  const uint64_t seconds = now / kMicrosPerSecond & 0xFFFF'FFFF;
  return times << (kSecondsBits + kRandomBits) | seconds << kRandomBits | random;
}

bool is_named(const std::vector<std::string>& names, const Member& member) {
  return std::find(names.begin(), names.end(), member.name) != names.end();
}

std::vector<Member> those(const RingDescription& ring, const std::function<bool(const Member&)>& wanted) {
  std::vector<Member> members;
  std::copy_if(ring.members.begin(), ring.members.end(), std::back_inserter(members), wanted);
  return members;
}

std::string joined_names(const std::vector<Member>& members) {
  std::string names;
  for (const Member& member : members) names += (names.empty() ? "" : ",") + member.name;
  return names;
}

Status check_named(const RingDescription& ring, const std::vector<std::string>& lost,
                   const ForceSight& sight) {
  if (lost.empty())
    return invalid_argument("name the members that are gone for good with --lost NAME[,NAME…]");
  for (const std::string& name : lost) {
    const Member* member = ring.find_member(name);
    if (member == nullptr) return no_such_member(ring, name);
    if (sight.is_reachable(member->node)) {
      return forbidden(cat(name, " is up, and can't be declared lost; `kvctl plan leave ", name,
                           "` removes it without data loss"));
    }
  }
  return {};
}

// Nobody else may reach it where this node doesn't.
Status check_known_down(const RingDescription& ring, const std::vector<std::string>& lost,
                        const ForceSight& sight) {
  for (const std::string& name : lost) {
    if (sight.health(ring.find_member(name)->node) != Health::kDown)
      return unavailable(
          cat(name, " doesn't answer, but isn't known to be down yet: try again in a few seconds"));
  }
  return {};
}

bool is_switched(const RingDescription& ring) { return ring.change && ring.change->switched; }

// A forced ring takes back a change that is not switched, and cancels the joins that are queued.
bool loses_its_join(const RingDescription& ring, const Member& member) {
  return member.status == MemberStatus::kJoining && (!is_switched(ring) || is_queued(ring, member));
}

// No plan can begin during a change. Cancelling the change removes its joiners.
std::string advice_without_force(const RingDescription& ring, const std::vector<std::string>& lost) {
  const auto remove = [](const std::string& name) {
    return cat("`kvctl plan leave ", name, " --force`, or `plan replace`, and `plan commit`");
  };
  if (!ring.change || is_switched(ring)) return remove(lost.front());
  const std::vector<Member> remaining = those(ring, [&](const Member& member) {
    return is_named(lost, member) && (member.status != MemberStatus::kJoining || is_queued(ring, member));
  });
  return cat("undo the change that is under way with `kvctl plan cancel`",
             remaining.empty() ? "" : ", then run " + remove(remaining.front().name));
}

void mark_lost(std::vector<Member>& members, const std::vector<std::string>& lost) {
  for (Member& member : members) {
    if (!is_named(lost, member)) continue;
    member.lost = true;
    member.voter = false;
  }
}

// The members of a site that has lost its table go on leaving. The next plan would otherwise create it again.
template <class Layout>
void keep_leavers_of(Layout& layout) {
  for (Member& member : layout.members) {
    if (member.status == MemberStatus::kLeaving && !member.lost &&
        site_named(layout, member.site).number != kNoSite)
      member.status = MemberStatus::kNormal;
  }
}

// But for one that is being replaced.
void keep_leavers(RingDescription& ring) {
  if (!ring.change) return keep_leavers_of(ring);
  keep_leavers_of(*ring.change);
  for (Member& member : ring.members) {
    const Member* after = find_in(std::as_const(ring.change->members), member.name);
    if (member.status == MemberStatus::kLeaving && after != nullptr) member.status = after->status;
  }
}

// Somebody must decide: where all voters are lost, or go with a change and so don't propose its end, those
// that have their copies or are yet to get them.
void give_votes(RingDescription& ring) {
  const auto votes_and_stays = [&](const Member& member) {
    const auto is_it = [&](const Member& next) { return next.node == member.node; };
    return member.voter &&
           (!ring.change || std::any_of(ring.change->members.begin(), ring.change->members.end(), is_it));
  };
  if (std::any_of(ring.members.begin(), ring.members.end(), votes_and_stays)) return;
  for (Member& member : ring.members) member.voter = !member.lost;
}

std::vector<Member> voters_reached(const RingDescription& ring, const ForceSight& sight) {
  return those(ring, [&](const Member& member) { return member.voter && sight.is_reachable(member.node); });
}

// `survives` is in the order of the ring's members.
bool a_site_lacks_survivors(const Ring& ring, std::span<const uint16_t> owners,
                            const std::vector<bool>& survives) {
  return std::any_of(ring.sites().begin(), ring.sites().end(), [&](const Ring::Site& site) {
    uint32_t copies = 0;
    uint32_t left = 0;
    for (const uint16_t owner : owners) {
      if (ring.site_of(owner) != site.number) continue;
      ++copies;
      if (survives[owner]) ++left;
    }
    return copies > 0 && left < site_count(ring, copies, LocalQuorums::kWrites);
  });
}

// A change that isn't switched is taken back, so a site that was joining loses nothing.
void add_lost_sites(const RingDescription& ring, const std::vector<bool>& survives, const DownFor& down_for,
                    ForceReport& report) {
  std::vector<SiteCopies> sites = site_copies(site_tables(ring), ring.members);
  if (is_switched(ring)) sites = site_copies(site_tables(*ring.change), ring.change->members);
  uint32_t copies = 0;
  std::vector<LostSite> lost;
  for (const SiteCopies& site : sites) {
    copies += site.copies;
    LostSite one{site};
    bool has_survivor = false;
    for (size_t position = 0; position < ring.members.size(); ++position) {
      if (ring.members[position].site != site.name) continue;
      if (loses_its_join(ring, ring.members[position])) continue;
      has_survivor = has_survivor || survives[position];
      const std::optional<Duration> down = down_for ? down_for(ring.members[position].node) : std::nullopt;
      if (down) one.unreachable_for = std::min(one.unreachable_for.value_or(*down), *down);
    }
    if (has_survivor) continue;
    report.lost_sites.push_back(site.name);
    lost.push_back(std::move(one));
  }
  report.warnings = site_loss_warnings(ring.buckets, copies, lost);
}

}  // namespace

bool can_decide(const RingDescription& ring, const ForceSight& sight) {
  const std::vector<Member> reached = voters_reached(ring, sight);
  const size_t voters = those(ring, &Member::voter).size();
  const auto remembers = [&](const Member& member) { return !sight.is_forgetful(member.node); };
  return reached.size() == voters ||
         2 * static_cast<size_t>(std::count_if(reached.begin(), reached.end(), remembers)) > voters;
}

Status check_force(const RingDescription& ring, const std::vector<std::string>& lost,
                   const ForceSight& sight) {
  if (Status status = check_named(ring, lost, sight); !status.ok()) return status;
  if (can_decide(ring, sight) && partitions_short_of_owners(ring, sight.is_reachable) == 0) {
    return forbidden(cat(
        names_of(voters_reached(ring, sight)), " are a majority of the ", those(ring, &Member::voter).size(),
        " voters and can change the ring without force: ", advice_without_force(ring, lost)));
  }
  const std::vector<Member> silent = those(ring, [&](const Member& member) {
    return !member.lost && !sight.is_reachable(member.node) && !is_named(lost, member);
  });
  if (!silent.empty()) {
    const std::vector<Member> all =
        those(ring, [&](const Member& member) { return !member.lost && !sight.is_reachable(member.node); });
    return forbidden(cat(names_of(silent),
                         " can't be reached either: start them, or declare them lost too with --lost ",
                         joined_names(all)));
  }
  for (const Member& member : ring.members) {
    if (member.node != sight.self && sight.is_reachable(member.node) && sight.epoch(member.node) > ring.epoch)
      return unavailable(cat(member.name, " holds the ring of epoch ", sight.epoch(member.node),
                             ", this node ", "that of epoch ", ring.epoch, ": try again in a moment"));
  }
  const Member* self = ring.find_member(sight.self);
  if (self != nullptr && loses_its_join(ring, *self))
    return forbidden(
        cat(self->name, " is still joining, and a forced ring would cancel that: ask another member"));
  return check_known_down(ring, lost, sight);
}

ForceReport force_report(const RingDescription& ring, const std::vector<std::string>& lost,
                         const DownFor& down_for) {
  ForceReport report;
  report.epoch = ring.epoch;
  report.partitions = ring.partitions();
  std::vector<bool> survives;
  for (const Member& member : ring.members) {
    const bool goes = loses_its_join(ring, member);
    survives.push_back(!member.lost && !is_named(lost, member));
    if (goes && survives.back()) continue;
    (survives.back() ? report.survivors : report.lost).push_back(member.name);
  }
  const Ring table(ring);
  uint32_t short_only_in_a_site = 0;
  for (Partition partition = 0; partition < table.partitions(); ++partition) {
    const std::span<const uint16_t> owners = table.read_list(partition);
    const auto left = static_cast<uint32_t>(
        std::count_if(owners.begin(), owners.end(), [&](uint16_t position) { return survives[position]; }));
    const auto all = static_cast<uint32_t>(owners.size());
    if (left == 0) {
      report.without_copy.push_back(partition);
    } else if (left < all - smallest_write_quorum(ring, all) + 1) {
      ++report.fewer_than_needed;
    } else if (a_site_lacks_survivors(table, owners, survives)) {
      ++report.fewer_than_needed;
      ++short_only_in_a_site;
    }
  }
  add_lost_sites(ring, survives, down_for, report);
  if (short_only_in_a_site > 0 && short_only_in_a_site == report.fewer_than_needed &&
      report.without_copy.empty())
    report.warnings.emplace_back(
        "only local writes may be lost; every global write that reached its bucket's W owners still has a "
        "copy");
  if (ring.plan || (ring.change && !ring.change->switched)) {
    for (const std::string& step : plan_steps(ring)) report.ends += (report.ends.empty() ? "" : ", ") + step;
  }
  return report;
}

RingDescription forced_ring(RingDescription ring, const std::vector<std::string>& lost, WallMicros now,
                            uint16_t random) {
  const uint64_t epoch = ring.epoch;
  ring.plan.reset();
  ring = without_queued(std::move(ring));
  if (ring.change && !ring.change->switched) ring = *cancelled(epoch)(ring);
  mark_lost(ring.members, lost);
  if (ring.change) mark_lost(ring.change->members, lost);
  keep_leavers(ring);
  give_votes(ring);
  ring.lineage = next_lineage(ring.lineage, now, random);
  ring.epoch = epoch + 1;
  ring.auto_removed = 0;
  return ring;
}

RingEdit agreed_force(RingDescription before, RingDescription forced) {
  return [before = std::move(before),
          forced = std::move(forced)](const RingDescription& ring) -> Result<RingDescription> {
    if (ring == before) return forced;
    if (ring.lineage == forced.lineage) return ring;
    return unavailable(
        cat("the ring has changed meanwhile, to epoch ", ring.epoch, ": nothing was forced; try again"));
  };
}

}  // namespace ringkv
