#include "replication/topology/plan_target.h"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include "base/text.h"
#include "replication/ring/placer.h"
#include "replication/topology/member_tables.h"

namespace ringkv {
namespace {

bool is_leaving(const Member& member) { return member.status == MemberStatus::kLeaving; }

// What the placer goes by.
bool is_same_to_placer(const Member& a, const Member& b) {
  return a.name == b.name && a.rack == b.rack && a.weight == b.weight && is_leaving(a) == is_leaving(b);
}

class Target {
 public:
  explicit Target(const RingDescription& ring)
      : ring_(ring),
        before_(ring.members),
        owners_before_(ring.owners),
        after_(ring.members),
        replicas_(ring.replicas) {}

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
    after_.erase(after_.begin() + (*old - after_.data()));
    insert_in_order(after_, *joiner);

    std::vector<Member> renamed = before_;
    find_in(renamed, step.name)->name = step.by;
    before_ = renamed;
    std::sort(before_.begin(), before_.end(),
              [](const Member& a, const Member& b) { return a.name < b.name; });
    owners_before_ = renumbered(owners_before_, renamed, before_);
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

  Status operator()(const PlanReplicas& step) {
    if (step.replicas == 0 || step.replicas > kMembersMax)
      return invalid_argument(cat("from 1 to ", kMembersMax, " copies are possible, not ", step.replicas));
    if (Status status = check_bucket_quorums(ring_, step.replicas); !status.ok()) return status;
    replicas_ = step.replicas;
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
    RingChange change{.members = std::move(after_), .owners = {}, .replicas = replicas_};
    change.owners = placed(change.members);
    for (const PlanMove& move : moves_) {
      const Member* owner = find_in(std::as_const(change.members), move.name);
      if (owner == nullptr || is_leaving(*owner))
        return invalid_argument(cat(move.name, " can't take partition ", move.partition, ": it leaves"));
      change.owners[move.partition] = static_cast<uint16_t>(owner - change.members.data());
    }
    if (change.members == ring_.members && change.owners == ring_.owners && change.replicas == ring_.replicas)
      return invalid_argument("nothing would move: the plan changes nothing");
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

  OwnerTable placed(const std::vector<Member>& after) const {
    if (ring_.placer == PlacerKind::kHashed) return place_hashed(after, ring_.partitions());
    const bool as_before =
        replicas_ == ring_.replicas &&
        std::equal(before_.begin(), before_.end(), after.begin(), after.end(), is_same_to_placer);
    if (as_before) return owners_before_;
    return place_balanced(before_, owners_before_, after, ring_.partitions(), replicas_);
  }

  const RingDescription& ring_;
  std::vector<Member> before_;  // the present members; a replacement already stands for whom it replaces
  OwnerTable owners_before_;    // by position in these
  std::vector<Member> after_;
  uint32_t replicas_;
  std::vector<PlanMove> moves_;
};

// Only a member that owns a partition holds copies. Moves can take a member's last one, and under the hashed
// placer so can weights and a heavy joiner.
Status check_copies_stay(const RingDescription& ring, const RingChange& change) {
  const auto owning = [](const OwnerTable& owners) { return std::set(owners.begin(), owners.end()).size(); };
  const auto staying = std::count_if(change.members.begin(), change.members.end(), std::not_fn(is_leaving));
  const size_t wanted =
      std::min({size_t{change.replicas}, static_cast<size_t>(staying), owning(ring.owners)});
  const size_t left = owning(change.owners);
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
  if (!change.ok() || std::all_of(steps.begin(), steps.end(), is_leave)) return change;
  if (Status status = check_copies_stay(ring, *change); !status.ok()) return status;
  return change;
}

Status check_bucket_quorums(const RingDescription& ring, uint32_t replicas) {
  for (const BucketDescription& bucket : ring.buckets) {
    if (std::max(bucket.read_quorum, bucket.write_quorum) <= replicas) continue;
    return invalid_argument(cat("bucket '", bucket.name, "' waits for r = ", bucket.read_quorum,
                                " and w = ", bucket.write_quorum, " answers (0: quorum), and there would be ",
                                replicas, " copies: first `kvctl bucket set`"));
  }
  return {};
}

}  // namespace ringkv
