#include "replication/topology/plan_target.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/ring/sites.h"
#include "base/text.h"
#include "replication/topology/member_tables.h"
#include "replication/topology/ring_changes.h"
#include "replication/topology/site_placement.h"

namespace ringkv {
namespace {

bool is_leaving(const Member& member) { return member.status == MemberStatus::kLeaving; }

class Target {
 public:
  explicit Target(const RingDescription& ring)
      : ring_(ring), placement_{ring.members, site_tables(ring)}, after_(ring.members) {
    // Every change gives the queued members their partitions. To the placer, they were not there before.
    for (size_t i = 0; i < after_.size(); ++i) {
      if (!is_queued(ring, after_[i]) || after_[i].lost) continue;
      after_[i].status = MemberStatus::kNormal;
      placement_.before[i].status = MemberStatus::kLeaving;
    }
  }

  Status operator()(const PlanJoin& step) {
    const Result<Member> joiner = find_joiner(step.name);
    if (!joiner.ok()) return joiner.status();
    insert_in_order(after_, *joiner);
    return {};
  }

  Status operator()(const PlanLeave& step) {
    const Result<Member*> leaver = find_staying(step.name);
    if (!leaver.ok()) return leaver.status();
    if (ring_.find_member(step.name) == nullptr)
      return invalid_argument(
          cat(step.name, " is not a member yet: run `kvctl plan cancel` to drop its join"));
    (*leaver)->status = MemberStatus::kLeaving;
    (*leaver)->voter = false;
    return {};
  }

  // The newcomer stands where the other one did, and what isn't asked for doesn't move.
  Status operator()(const PlanReplace& step) {
    const Result<Member*> old = find_staying(step.name);
    if (!old.ok()) return old.status();
    if (ring_.find_member(step.name) == nullptr)
      return invalid_argument(cat(step.name, " is not a member yet: there is nothing to replace"));
    const Result<Member> joiner = find_joiner(step.by);
    if (!joiner.ok()) return joiner.status();
    if (joiner->site != (*old)->site) {
      return invalid_argument(cat(step.by, " is in site ", joiner->site, ", so it can't replace ", step.name,
                                  " in site ", (*old)->site));
    }
    after_.erase(after_.begin() + (*old - after_.data()));
    insert_in_order(after_, *joiner);

    std::vector<Member>& before = placement_.before;
    find_in(before, step.name)->name = step.by;
    const std::vector<Member> renamed = before;
    std::sort(before.begin(), before.end(), [](const Member& a, const Member& b) { return a.name < b.name; });
    for (SiteTable& table : placement_.tables) table.owners = renumbered(table.owners, renamed, before);
    return {};
  }

  Status operator()(const PlanWeight& step) {
    const Result<Member*> member = find_staying(step.name);
    if (!member.ok()) return member.status();
    if (!(step.weight > 0 && step.weight <= 100))
      return invalid_argument(cat("a weight must be more than 0 and at most 100, not ", step.weight));
    (*member)->weight = step.weight;
    return {};
  }

  Status operator()(const PlanRack& step) {
    const Result<Member*> member = find_staying(step.name);
    if (!member.ok()) return member.status();
    if (Status named = check_name("rack", step.rack); !named.ok()) return named;
    (*member)->rack = step.rack;
    return {};
  }

  Status operator()(const PlanHost& step) {
    const Result<Member*> member = find_staying(step.name);
    if (!member.ok()) return member.status();
    if (Status named = check_name("host", step.host); !named.ok()) return named;
    (*member)->host = step.host == step.name ? "" : step.host;
    return {};
  }

  Status operator()(const PlanReplicas& step) {
    if (step.replicas == 0 || step.replicas > kMembersMax)
      return invalid_argument(cat("from 1 to ", kMembersMax, " copies are possible, not ", step.replicas));
    if (step.site.empty() && !ring_.other_sites.empty()) {
      return invalid_argument(
          cat("each of the sites ", names_of_sites(ring_), " has its own copies: name one with --site"));
    }
    placement_.replicas[step.site.empty() ? site_labels(ring_).front().name : step.site] = step.replicas;
    return {};
  }

  Status operator()(const PlanMove& step) {
    if (ring_.placer == PlacerKind::kHashed) {
      return invalid_argument(
          "single partitions can't be moved, because this cluster uses the hashed placer");
    }
    if (step.partition >= ring_.partitions()) {
      return invalid_argument(
          cat("there is no partition ", step.partition, "; they are 0 to ", ring_.partitions() - 1));
    }
    if (const Result<Member*> member = find_staying(step.name); !member.ok()) return member.status();
    moves_.push_back(step);
    return {};
  }

  Result<RingChange> finish() {
    if (std::all_of(after_.begin(), after_.end(), is_leaving)) {
      return invalid_argument(
          cat(names_of(ring_.members), ring_.members.size() == 1
                                           ? " is the last member that has partitions"
                                           : " can't all leave: one node must keep the data"));
    }
    if (after_.size() > kMembersMax) return invalid_argument(cat(kMembersMax, " members are the limit"));
    Result<std::vector<SiteTable>> tables = placed_sites(ring_, placement_, after_);
    if (!tables.ok()) return tables.status();
    RingChange change{.members = std::move(after_), .owners = {}};
    for (const PlanMove& move : moves_) {
      const Member* owner = find_in(std::as_const(change.members), move.name);
      if (owner == nullptr || is_leaving(*owner))
        return invalid_argument(cat(move.name, " can't take partition ", move.partition, ": it leaves"));
      for (SiteTable& table : *tables) {
        if (site_name(table, change.members) == owner->site)
          table.owners[move.partition] = static_cast<uint16_t>(owner - change.members.data());
      }
    }
    if (change.members == ring_.members && *tables == site_tables(ring_))
      return invalid_argument("nothing would move: the plan changes nothing");
    set_site_tables(change, *std::move(tables));
    if (Status status = check_bucket_quorums(ring_, change); !status.ok()) return status;
    return change;
  }

 private:
  // A member that there is, or will be, to the end.
  Result<Member*> find_staying(const std::string& name) {
    Member* member = find_in(after_, name);
    if (member == nullptr && ring_.find_member(name) != nullptr)
      return invalid_argument(
          cat(name, " is replaced by the draft already: run `kvctl plan cancel`, then this command again"));
    if (member == nullptr) return no_such_member(ring_, name);
    const Member* today = ring_.find_member(name);
    if (today != nullptr && is_leaving(*today)) return invalid_argument(cat(name, " is leaving already"));
    if (is_leaving(*member)) {
      return invalid_argument(cat("the draft already contains \"leave ", name,
                                  "\" (not started). Run `kvctl plan cancel`, then this command again"));
    }
    return member;
  }

  Result<Member> find_joiner(const std::string& name) const {
    if (ring_.find_member(name) != nullptr) return invalid_argument(cat(name, " is a member already"));
    if (find_in(after_, name) != nullptr) return invalid_argument(cat(name, " joins in the draft already"));
    if (const Member* joiner = ring_.find_waiting(name)) return *joiner;
    return invalid_argument(cat(
        "no node named ", display_key(name),
        " waits to join (start it with `kvnode --join … --plan-only`); waiting: ", names_of(ring_.waiting)));
  }

  const RingDescription& ring_;
  SitePlacement placement_;  // Among its members, a replacement already stands for the one that it replaces.
  std::vector<Member> after_;
  std::vector<PlanMove> moves_;
};

// Only a member that owns a partition holds copies. Moves can take a member's last one, and under the hashed
// placer so can weights and a heavy joiner.
Status check_copies_stay(const RingDescription& ring, const RingChange& change, const SiteTable& table) {
  const auto owning = [](const OwnerTable& owners) { return std::set(owners.begin(), owners.end()).size(); };
  const auto staying = std::count_if(change.members.begin(), change.members.end(), [&](const Member& member) {
    return member.site == site_name(table, change.members) && !is_leaving(member);
  });
  size_t wanted = std::min(size_t{table.replicas}, static_cast<size_t>(staying));
  for (const SiteTable& present : site_tables(ring)) {
    if (present.number == table.number) wanted = std::min(wanted, owning(present.owners));
  }
  const size_t left = owning(table.owners);
  if (left >= wanted) return {};
  return forbidden(cat(
      "only ", left, " of the members would hold data, so each key would have that many copies instead of ",
      wanted, ": give the others more weight, or move less; `kvctl plan replicas` is for fewer copies"));
}

}  // namespace

Result<RingChange> plan_target(const RingDescription& ring, std::span<const PlanStep> steps) {
  Target target(ring);
  for (const PlanStep& step : steps) {
    if (Status status = std::visit(target, step); !status.ok()) return status;
  }
  Result<RingChange> change = target.finish();
  // Who leaves may have to, whatever is left.
  const auto is_leave = [](const PlanStep& step) { return std::holds_alternative<PlanLeave>(step); };
  if (!change.ok() || (!steps.empty() && std::all_of(steps.begin(), steps.end(), is_leave))) return change;
  for (const SiteTable& table : site_tables(*change)) {
    if (Status status = check_copies_stay(ring, *change, table); !status.ok()) return status;
  }
  return change;
}

Status check_bucket_quorums(const RingDescription& ring, const RingChange& change) {
  for (const BucketDescription& bucket : ring.buckets) {
    const uint32_t replicas = replicas_in_scope(change, bucket.is_local);
    if (std::max(bucket.read_quorum, bucket.write_quorum) <= replicas) continue;
    return invalid_argument(cat("bucket '", bucket.name, "' waits for r = ", bucket.read_quorum,
                                " and w = ", bucket.write_quorum, " answers (0: quorum), and there would be ",
                                replicas, bucket.is_local ? " copies in a site" : " copies",
                                ": first `kvctl bucket set`"));
  }
  return {};
}

}  // namespace ringkv
