// Takes the nodes that ask to join into one next ring. Each node is judged on its own, so one that is refused
// doesn't keep the others out. The partitions are placed once for all of them. Pure.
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
  bool plan_only = false;  // it is only listed as waiting for a plan
  // Wraps the edit that lets it in with the checks of its features and its proof. It may record a key.
  std::function<RingEdit(RingEdit)> guard;
};

struct JoinBatch {
  RingDescription ring;
  // One for each candidate. OK means that `ring` lists it. Nothing means that it waits for a later epoch.
  std::vector<std::optional<Status>> outcomes;
};

// Earlier candidates come first.
JoinBatch join_batch(const RingDescription& ring, const std::vector<JoinCandidate>& candidates);

}  // namespace ringkv
