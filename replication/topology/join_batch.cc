#include "replication/topology/join_batch.h"

#include <utility>

#include "replication/topology/member_tables.h"
#include "replication/topology/ring_changes.h"
#include "replication/topology/ring_plans.h"

namespace ringkv {
namespace {

// The result serves only to judge later candidates, because its table of owners is not renumbered.
RingEdit listed_on_trial(const Member& joiner) {
  return [joiner](RingDescription ring) -> Result<RingDescription> {
    if (Status status = check_may_join(ring, joiner); !status.ok()) return status;
    if (ring.find_member(joiner.name) == nullptr) insert_in_order(ring.members, joiner);
    return ring;
  };
}

Status apply_guarded(const JoinCandidate& candidate, RingEdit edit, RingDescription& ring) {
  Result<RingDescription> next = candidate.guard(std::move(edit))(ring);
  if (!next.ok()) return next.status();
  ring = *std::move(next);
  return {};
}

JoinBatch join_at_most(size_t joiners_max, const RingDescription& ring,
                       const std::vector<JoinCandidate>& candidates) {
  JoinBatch batch{ring, std::vector<std::optional<Status>>(candidates.size())};
  for (size_t i = 0; i < candidates.size(); ++i) {
    const Member& member = candidates[i].member;
    if (candidates[i].plan_only) {
      batch.outcomes[i] = apply_guarded(candidates[i], waits(member), batch.ring);
    } else if (may_queue(batch.ring, member)) {
      batch.outcomes[i] = apply_guarded(candidates[i], queued_join(member), batch.ring);
    }
  }
  RingDescription trial = batch.ring;
  std::vector<Member> joiners;
  size_t last_joiner = 0;
  for (size_t i = 0; i < candidates.size() && joiners.size() < joiners_max; ++i) {
    if (batch.outcomes[i]) continue;
    const size_t members = trial.members.size();
    batch.outcomes[i] = apply_guarded(candidates[i], listed_on_trial(candidates[i].member), trial);
    if (trial.members.size() == members) continue;
    joiners.push_back(candidates[i].member);
    last_joiner = i;
  }
  if (joiners.empty()) return batch;

  Result<RingDescription> next = (ring.open ? begun_joins(joiners) : all_joined(joiners))(batch.ring);
  if (next.ok()) {
    batch.ring = *std::move(next);
    batch.ring.security = std::move(trial.security);
    return batch;
  }
  // The placement doesn't say which joiner is at fault, so they are tried one by one.
  if (joiners.size() > 1) return join_at_most(1, ring, candidates);
  batch.outcomes[last_joiner] = next.status();
  return batch;
}

}  // namespace

JoinBatch join_batch(const RingDescription& ring, const std::vector<JoinCandidate>& candidates) {
  return join_at_most(ring.members.size() < kSmallClusterMembers ? 1 : kMembersMax, ring, candidates);
}

}  // namespace ringkv
