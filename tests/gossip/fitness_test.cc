#include "gossip/fitness.h"

#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <utility>

namespace ringkv {
namespace {

// Node 1 judges, and node 2 has a slow disk.
std::optional<NodeId> passed_over_beside(PeerState third, size_t copies = 3, ClusterView view = {}) {
  SeededRandom random(1);
  StateGossip states({.node = {1}}, std::chrono::seconds(1), random);
  const std::vector<NodeId> others = {NodeId{2}, NodeId{3}};
  states.set_members(others);
  states.learn({.node = {2}, .fitness = Fitness::kDiskSlow});
  third.node = {3};
  states.learn(third);
  add_fitness(states, others, copies, view);
  EXPECT_FALSE(view.is_fit({2}));
  return view.passed_over;
}

TEST(MemberFitness, ASlowDiskIsPassedOverOnlyIfTheOthersMakeAMajority) {
  EXPECT_EQ(passed_over_beside({}), NodeId{2});
  EXPECT_FALSE(passed_over_beside({}, 2));
  EXPECT_FALSE(passed_over_beside({}, 3, {.unreachable = {NodeId{3}}}));
  EXPECT_FALSE(passed_over_beside({.incomplete_partitions = 1}));
  EXPECT_FALSE(passed_over_beside({.fitness = Fitness::kDiskFull}));
}

}  // namespace
}  // namespace ringkv
