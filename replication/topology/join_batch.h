// Admits the nodes that ask to join in a single new ring. Each node is judged on its own, so one that is
// refused doesn't keep the others out. The partitions are placed once for all of them. This function is pure.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

#include "replication/topology/ring_edits.h"

namespace ringkv {

// Up to this size, a cluster admits one node and gives one vote in an epoch. Its epochs are cheap, and each
// vote changes how many failures it survives.
inline constexpr size_t kSmallClusterMembers = 7;

struct JoinCandidate {
  Member member;
  bool plan_only = false;  // The candidate is only listed as waiting for a plan.
  // Wraps the edit that admits the candidate, and adds the checks of its features and its proof of identity.
  // The wrapped edit may record the candidate's key.
  std::function<RingEdit(RingEdit)> guard;
};

struct JoinBatch {
  RingDescription ring;
  // Each candidate has one outcome. OK means that `ring` lists the candidate. An empty outcome means that it
  // waits for a later epoch.
  std::vector<std::optional<Status>> outcomes;
};

// Earlier candidates have priority.
JoinBatch join_batch(const RingDescription& ring, const std::vector<JoinCandidate>& candidates);

}  // namespace ringkv
