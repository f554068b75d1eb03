#include "replication/topology/plan_outline.h"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <tuple>

#include "base/ring/plan_step.h"
#include "base/ring/sites.h"
#include "base/text.h"
#include "replication/protocol/ring_view.h"
#include "replication/ring/preference_list.h"
#include "replication/topology/member_tables.h"
#include "replication/topology/site_warnings.h"

namespace ringkv {
namespace {

const RingChange* ahead_of(const RingDescription& ring) {
  if (ring.change) return &*ring.change;
  return ring.plan ? &ring.plan->leads_to : nullptr;
}

// The owners of every partition in all sites, in order of preference.
class Lists {
 public:
  template <class Layout>
  explicit Lists(const Layout& layout)
      : members_(layout.members),
        positions_(preference_lists(site_tables(layout), layout.members)),
        copies_(positions_.size() / layout.owners.size()),
        sites_(site_copies(site_tables(layout), layout.members)) {}

  std::vector<const Member*> of(Partition partition) const {
    std::vector<const Member*> list;
    for (size_t i = 0; i < copies_; ++i) list.push_back(&members_[positions_[partition * copies_ + i]]);
    return list;
  }
  const std::vector<SiteCopies>& sites() const { return sites_; }
  // By site.
  std::map<std::string, std::set<std::string>> racks() const {
    std::map<std::string, std::set<std::string>> racks;
    for (const uint16_t position : std::set<uint16_t>(positions_.begin(), positions_.end()))
      racks[members_[position].site].insert(members_[position].rack);
    return racks;
  }
  // As Ring::lists_shrink.
  bool shrink_to(const Lists& next) const {
    return std::any_of(sites_.begin(), sites_.end(), [&next](const SiteCopies& site) {
      return std::none_of(next.sites_.begin(), next.sites_.end(), [&site](const SiteCopies& after) {
        return after.name == site.name && after.copies >= site.copies;
      });
    });
  }

 private:
  const std::vector<Member>& members_;
  const std::vector<uint16_t> positions_;
  const size_t copies_;
  const std::vector<SiteCopies> sites_;
};

bool is_in(const std::vector<const Member*>& list, const Member* one) {
  return std::any_of(list.begin(), list.end(), [one](const Member* two) { return one->node == two->node; });
}

// In `list` and not in `other`.
std::vector<const Member*> without(std::vector<const Member*> list, const std::vector<const Member*>& other) {
  std::erase_if(list, [&](const Member* one) { return is_in(other, one); });
  return list;
}

std::vector<const Member*> only_in(const std::string& site, std::vector<const Member*> list) {
  std::erase_if(list, [&](const Member* one) { return one->site != site; });
  return list;
}

// Nobody else may reach it where this node doesn't.
Status check_gone(const PlanReplace& replace, const Member& old, const CommitSight& sight) {
  if (sight.is_reachable(old.node)) {
    return forbidden(cat(old.name, " is up: `kvctl plan leave ", old.name,
                         "` moves its copies away first, or ", "`kvctl plan replace ", old.name, " ",
                         replace.by, " --force` takes its place anyway"));
  }
  if (old.lost || sight.is_down(old.node)) return {};
  return unavailable(
      cat(old.name, " doesn't answer, but isn't known to be down yet: try again in a few seconds"));
}

std::vector<const Member*> taking_over(const std::vector<const Member*>& present,
                                       const std::vector<const Member*>& next, bool lists_shrink) {
  std::vector<const Member*> all = next;
  std::erase_if(all, [&](const Member* one) { return !takes_over(!is_in(present, one), lists_shrink); });
  return all;
}

Status check_no_gain_of_lost(const RingDescription& ring) {
  const Lists present(ring);
  const Lists next(ring.plan->leads_to);
  const bool lists_shrink = present.shrink_to(next);
  for (Partition partition = 0; partition < ring.partitions(); ++partition) {
    for (const Member* gaining : taking_over(present.of(partition), next.of(partition), lists_shrink)) {
      if (!gaining->lost) continue;
      const char* would =
          is_in(present.of(partition), gaining) ? "keep copies while their number shrinks" : "get copies";
      return forbidden(cat(gaining->name, " was declared lost, and would ", would, ": `kvctl plan leave ",
                           gaining->name, "` adds its removal to the plan"));
    }
  }
  return {};
}

class Outline {
 public:
  Outline(const RingDescription& ring, const RingChange& ahead, const PlanSight& sight)
      : ring_(ring), ahead_(ahead), sight_(sight), present_(ring), next_(ahead) {}

  void fill(PlanOutline& outline) {
    for (Partition partition = 0; partition < ring_.partitions(); ++partition) look_at(partition);
    for (auto& [who, partitions] : shares_) {
      const auto& [from, to, counted_at, crosses_sites] = who;
      outline.shares.push_back({from, to, counted_at, std::move(partitions), crosses_sites});
    }
    PlanReport& report = outline.report;
    report.below_n = below_n_;
    report.rack_violations = rack_violations_;
    report.warnings = warnings();
    report.not_ready = not_ready();
  }

 private:
  void look_at(Partition partition) {
    const std::vector<const Member*> present = present_.of(partition);
    const std::vector<const Member*> next = next_.of(partition);
    std::vector<const Member*> live;
    std::copy_if(present.begin(), present.end(), std::back_inserter(live),
                 [this](const Member* owner) { return sight_.is_reachable(owner->node); });
    // A plan that lowers N to the copies that there are leaves nothing missing.
    const uint32_t wanted = std::min(total_replicas(ring_), total_replicas(ahead_));
    if (live.size() < std::max<size_t>(present.size(), wanted)) ++below_n_;

    const bool all_lost =
        std::all_of(present.begin(), present.end(), [](const Member* owner) { return owner->lost; });
    if (!without(next, present).empty() && live.empty())
      ++(all_lost ? without_any_copy_ : without_live_copy_);
    for (const SiteCopies& site : next_.sites()) {
      const std::vector<const Member*> next_here = only_in(site.name, next);
      look_at_racks(partition, site, next_here);
      add_shares(partition, present, live, next_here);
    }
    for (const Member* member : taking_over(present, next, lists_shrink_)) gaining_.insert(member->node);
  }

  // `next` has the owners in one site. If that site has no live copy, its first new owner fetches the
  // partition from another site, and passes it on to the others.
  void add_shares(Partition partition, const std::vector<const Member*>& present,
                  const std::vector<const Member*>& live, const std::vector<const Member*>& next) {
    const std::vector<const Member*> gaining = without(next, present);
    if (gaining.empty()) return;
    const std::vector<const Member*> here = only_in(next.front()->site, present);
    const std::vector<const Member*> losing = without(here, next);
    const bool needs_other_site =
        here.empty() || (!live.empty() && only_in(next.front()->site, live).empty());
    for (size_t i = 0; i < gaining.size(); ++i) {
      const Member* from = gaining.front();
      if (!here.empty()) {
        from = i < losing.size() ? losing[i] : here.front();
      } else if (i == 0) {
        from = live.empty() ? present.front() : live.front();
      }
      const std::string counted_at = is_in(live, from) ? from->name : live.empty() ? "" : live.front()->name;
      shares_[{from->name, gaining[i]->name, counted_at, needs_other_site && i == 0}].push_back(partition);
    }
  }

  void look_at_racks(Partition partition, const SiteCopies& site, const std::vector<const Member*>& next) {
    std::set<std::string> racks;
    for (const Member* owner : next) racks.insert(owner->rack);
    const size_t possible = std::min<size_t>(site.copies, racks_ahead_.at(site.name).size());
    if (racks.size() >= possible) return;
    rack_violations_.push_back(cat("partition ", partition, " would have its copies",
                                   in_site(next_.sites(), site), " in ", racks.size(), " racks, where ",
                                   possible, " are possible"));
  }

  // Nobody's unit file knows of a plan, and a start with another label is refused (labels.h).
  std::vector<std::string> changed_labels() const {
    std::vector<std::string> all;
    for (const Member& after : ahead_.members) {
      const Member* now = ring_.find_member(after.name);
      if (now == nullptr) continue;
      if (now->rack != after.rack)
        all.push_back(cat(after.name, " must be started with --rack ", after.rack,
                          " from then on, or without that flag"));
      if (now->host_name() != after.host_name())
        all.push_back(cat(after.name, " must be started with --host ", after.host_name(),
                          " from then on, or without that flag"));
      if (now->weight != after.weight)
        all.push_back(cat(after.name, " must be started with --weight ", after.weight,
                          " from then on, or without that flag"));
    }
    return all;
  }

  // A misspelt --site shows up as a site that nobody meant to add.
  void warn_of_new_sites(std::vector<std::string>& all) const {
    for (const SiteCopies& site : next_.sites()) {
      if (site_named(ring_, site.name).number != kNoSite) continue;
      std::vector<std::string> names;
      for (const Member& member : ahead_.members) {
        if (member.site == site.name && member.status != MemberStatus::kLeaving) names.push_back(member.name);
      }
      all.push_back(cat("site ", site.name, " is new: it gets ", short_list(names, " and "), ", and keeps ",
                        site.replicas, site.replicas == 1 ? " copy" : " copies"));
    }
  }

  void warn_of_copies(std::vector<std::string>& all) const {
    std::map<std::string, std::set<std::string>> racks_now = present_.racks();
    for (const SiteCopies& site : next_.sites()) {
      const std::string where = in_site(next_.sites(), site);
      const std::set<std::string>& racks = racks_ahead_.at(site.name);
      for (const std::string& rack : racks_now[site.name]) {
        if (!racks.contains(rack))
          all.push_back(cat("rack ", rack, where, " would have no copies any more: ", racks.size(),
                            " racks are left for ", site.copies, " copies"));
      }
      if (site.copies < site.replicas) {
        all.push_back(cat("each key would have ", site.copies, site.copies == 1 ? " copy" : " copies", where,
                          " instead of ", site.replicas, ", because only that many nodes would hold data"));
      }
    }
    for (std::string& line : copy_change_warnings(ring_.buckets, present_.sites(), next_.sites()))
      all.push_back(std::move(line));
    for (std::string& line : layout_warnings(next_.sites(), ahead_.members, "would have"))
      all.push_back(std::move(line));
  }

  std::vector<std::string> warnings() const {
    std::vector<std::string> all = changed_labels();
    warn_of_new_sites(all);
    warn_of_copies(all);
    if (std::count_if(ahead_.members.begin(), ahead_.members.end(),
                      [](const Member& member) { return member.voter; }) == 2)
      all.emplace_back("with only two voters, both must be up for every later change of the cluster");
    if (without_live_copy_ > 0) {
      all.push_back(cat(without_live_copy_,
                        " partitions that move have no live copy now: their data can't be ",
                        "counted, nor moved until an owner is back"));
    }
    if (const uint32_t waiting = partitions_short_of_owners(ring_, sight_.is_reachable); waiting > 0) {
      all.push_back(cat(waiting,
                        " partitions have too few owners that can be reached, and can't move until more ",
                        "are back; if those are gone for good, see `kvctl ring force --help`"));
    }
    if (without_any_copy_ > 0) {
      all.push_back(cat(without_any_copy_, " partitions that move have no copy left, because all their ",
                        "owners were declared lost: they start empty"));
    }
    return all;
  }

  std::vector<std::string> not_ready() const {
    std::vector<std::string> names;
    if (!ring_.change) return names;
    for (const Member& member : ring_.members) {
      const PeerState* state = sight_.state_of(member.node);
      const bool ready = ring_.change->switched ? state != nullptr && state->epoch >= ring_.epoch
                                                : !gaining_.contains(member.node) ||
                                                      (state != nullptr && state->ready_epoch == ring_.epoch);
      if (!ready) names.push_back(member.name);
    }
    return names;
  }

  const RingDescription& ring_;
  const RingChange& ahead_;
  const PlanSight& sight_;
  const Lists present_;
  const Lists next_;
  const bool lists_shrink_ = present_.shrink_to(next_);
  const std::map<std::string, std::set<std::string>> racks_ahead_ = next_.racks();
  std::map<std::tuple<std::string, std::string, std::string, bool>, std::vector<Partition>> shares_;
  std::set<NodeId> gaining_;
  uint32_t below_n_ = 0;
  uint32_t without_live_copy_ = 0;
  uint32_t without_any_copy_ = 0;
  std::vector<std::string> rack_violations_;
};

void add_site_differences(const RingDescription& ring, const RingChange& change,
                          std::vector<std::string>& words) {
  const std::vector<SiteLabel> sites = all_sites(ring);
  for (const SiteLabel& site : sites) {
    const uint32_t before = site_named(ring, site.name).replicas;
    const uint32_t after = site_named(change, site.name).replicas;
    if (before == 0) {
      words.push_back(cat("site ", site.name, " is added with ", after, after == 1 ? " copy" : " copies"));
    } else if (after == 0) {
      words.push_back(cat("site ", site.name, " is removed"));
    } else if (before != after) {
      words.push_back(cat("each key has ", after, " copies", sites.size() > 1 ? " in site " + site.name : "",
                          " instead of ", before));
    }
  }
}

// What a change that is begun comes to; the steps that it was drafted from are no longer there.
std::vector<std::string> differences(const RingDescription& ring, const RingChange& change) {
  std::vector<std::string> words;
  for (const Member& member : ring.members) {
    const Member* after = find_in(change.members, member.name);
    if (after == nullptr) {
      words.push_back(cat(member.name, " is replaced"));
    } else if (member.status != MemberStatus::kNormal) {
      words.push_back(cat(member.name, member.status == MemberStatus::kJoining ? " joins" : " leaves"));
    }
    if (after != nullptr && after->weight != member.weight)
      words.push_back(cat("the weight of ", member.name, " becomes ", after->weight));
    if (after != nullptr && after->rack != member.rack)
      words.push_back(cat("the rack of ", member.name, " becomes ", after->rack));
    if (after != nullptr && after->host_name() != member.host_name())
      words.push_back(cat("the host of ", member.name, " becomes ", after->host_name()));
  }
  add_site_differences(ring, change, words);
  if (words.empty()) words.emplace_back("single partitions move");
  return words;
}

// Who has given its partitions away already.
void add_leavers(const RingDescription& ring, const PlanSight& sight, PlanReport& report) {
  for (const Member& member : ring.members) {
    if (member.status != MemberStatus::kLeaving) continue;
    const PeerState* state = sight.state_of(member.node);
    const bool is_up = sight.is_reachable(member.node);
    if (member.lost) {
      report.warnings.push_back(
          cat(member.name, " was declared lost, owns nothing any more and is removed next"));
      continue;
    }
    report.warnings.push_back(
        cat(member.name, " is leaving and owns nothing any more; ",
            is_up ? "it exits" : "it can't be reached. It is removed after ten minutes, or",
            " when it has delivered ", state == nullptr ? 0 : state->hints,
            " hints and the new owners have fetched ", state == nullptr ? 0 : state->former_untaken,
            " partitions from it"));
  }
}

}  // namespace

uint32_t partitions_short_of_owners(const RingDescription& ring,
                                    const std::function<bool(NodeId)>& is_reachable) {
  const Ring table(ring);
  RingView view(NodeId(), table, &token_of);
  ClusterView seen;
  for (const Member& member : ring.members) {
    if (!is_reachable(member.node)) seen.unreachable.push_back(member.node);
  }
  std::sort(seen.unreachable.begin(), seen.unreachable.end());
  view.set_view(std::move(seen));
  return view.partitions_short_of_owners();
}

std::string plan_stage(const RingDescription& ring) {
  if (ring.change) return ring.change->switched ? "switched" : "begun";
  return ring.plan ? "planned" : "none";
}

std::vector<std::string> plan_steps(const RingDescription& ring) {
  if (ring.change) return differences(ring, *ring.change);
  std::vector<std::string> words;
  if (!ring.plan) return words;
  for (const PlanStep& step : ring.plan->steps) words.push_back(to_text(step));
  return words;
}

PlanOutline plan_outline(const RingDescription& ring, const PlanSight& sight) {
  PlanOutline outline;
  outline.report.from_epoch = ring.epoch;
  outline.report.stage = plan_stage(ring);
  outline.report.steps = plan_steps(ring);
  for (const Member& one : ring.waiting) outline.report.waiting.push_back(one.name);
  if (const RingChange* ahead = ahead_of(ring)) Outline(ring, *ahead, sight).fill(outline);
  if (!ring.change) add_leavers(ring, sight, outline.report);
  return outline;
}

Status check_commit(const RingDescription& ring, const CommitSight& sight) {
  if (!ring.plan) return {};
  if (Status status = check_no_gain_of_lost(ring); !status.ok()) return status;
  for (const PlanStep& step : ring.plan->steps) {
    const auto* leave = std::get_if<PlanLeave>(&step);
    const Member* leaver = leave == nullptr ? nullptr : ring.find_member(leave->name);
    if (leaver != nullptr && !leave->force && !leaver->lost && !sight.is_reachable(leaver->node)) {
      return forbidden(cat(leaver->name, " is down, so it can't hand over its data: `kvctl plan replace ",
                           leaver->name, " NEW` gives its place to another node, `kvctl plan leave ",
                           leaver->name, " --force` gives up the writes that only its disk holds"));
    }
    const auto* replace = std::get_if<PlanReplace>(&step);
    const Member* old = replace == nullptr ? nullptr : ring.find_member(replace->name);
    if (old == nullptr || replace->force) continue;
    if (Status status = check_gone(*replace, *old, sight); !status.ok()) return status;
  }
  const auto has_vote = [&](const Member& after) {
    const Member* now = ring.find_member(after.name);
    return now != nullptr && now->voter;
  };
  size_t voters = 0;
  std::vector<Member> missing;
  // Votes come and go later, one an epoch.
  for (const Member& after : ring.plan->leads_to.members) {
    if (!has_vote(after) || after.status == MemberStatus::kLeaving) continue;
    ++voters;
    if (!sight.is_reachable(after.node)) missing.push_back(after);
  }
  const auto can_finish = [&](const Member& after) {
    return has_vote(after) && sight.is_reachable(after.node);
  };
  if (voters == 0 &&
      std::none_of(ring.plan->leads_to.members.begin(), ring.plan->leads_to.members.end(), can_finish)) {
    return forbidden(
        "this plan replaces every voter that is up, and nobody would be left to finish it: `kvctl plan "
        "cancel`, then `plan join NEW` and `plan leave OLD`");
  }
  if (missing.empty() || 2 * missing.size() < voters) return {};
  return unavailable(cat("a majority of the ", voters,
                         " voters that stay must be up, and these aren't: ", names_of(missing)));
}

}  // namespace ringkv
