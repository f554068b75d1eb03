#include "gossip/founder_choice.h"

#include <gtest/gtest.h>

#include <string>

namespace ringkv {
namespace {

SeedAnswer empty_seed(uint64_t node, uint64_t founder) {
  const std::string name = "n" + std::to_string(node);
  return {name + ":7400", PeerWelcome{.node = NodeId{node}, .name = name, .founder = NodeId{founder}}};
}

SeedAnswer silent_seed() {
  return {"n9:7400", unavailable("n9:7400: no answer in time").with_reason(StatusReason::kConnectionFailed)};
}

TEST(ChooseFounder, TheLowestNodeFoundsOnceAllOthersReportIt) {
  const FounderChoice early = choose_founder(NodeId{1}, 3, {empty_seed(2, 1), empty_seed(3, 0)});
  EXPECT_EQ(early.action, FounderChoice::Action::kWait);
  EXPECT_EQ(early.founder, NodeId{1});

  EXPECT_EQ(choose_founder(NodeId{1}, 3, {empty_seed(2, 1), empty_seed(3, 1)}).action,
            FounderChoice::Action::kFound);
}

TEST(ChooseFounder, TheOthersWaitForIt) {
  const FounderChoice choice = choose_founder(NodeId{2}, 3, {empty_seed(1, 1), empty_seed(3, 1)});
  EXPECT_EQ(choice.action, FounderChoice::Action::kWait);
  EXPECT_EQ(choice.founder, NodeId{1});
  EXPECT_EQ(choice.reason, "n1 at n1:7400 is about to found the cluster");
}

TEST(ChooseFounder, ASilentAddressHoldsEverybodyBackEvenIfEnoughNodesHaveMet) {
  const FounderChoice choice =
      choose_founder(NodeId{1}, 3, {empty_seed(2, 1), empty_seed(3, 1), silent_seed()});
  EXPECT_EQ(choice.action, FounderChoice::Action::kWait);
  EXPECT_EQ(choice.founder, NodeId());
  EXPECT_EQ(choice.reason, "every address in --join must answer first (n9:7400: no answer in time)");
}

TEST(ChooseFounder, OneMemberIsEnoughToJoin) {
  const SeedAnswer member{"n2:7400", PeerWelcome{.cluster = ClusterId{7}, .node = NodeId{2}}};
  const FounderChoice choice = choose_founder(NodeId{1}, 3, {silent_seed(), member});
  EXPECT_EQ(choice.action, FounderChoice::Action::kJoin);
  EXPECT_EQ(choice.member, "n2:7400");
}

TEST(ChooseFounder, CountsNodesAndNotAddresses) {
  const FounderChoice choice =
      choose_founder(NodeId{1}, 3, {empty_seed(1, 1), empty_seed(2, 1), empty_seed(2, 1)});
  EXPECT_EQ(choice.action, FounderChoice::Action::kWait);
  EXPECT_EQ(choice.reason,
            "--bootstrap-expect is 3, but this node and the addresses in --join are only 2 different nodes");
}

TEST(ChooseFounder, ANodeThatKnowsALowerOneFromAnotherListPreventsASecondFounder) {
  const FounderChoice choice = choose_founder(NodeId{2}, 2, {empty_seed(3, 1)});
  EXPECT_EQ(choice.action, FounderChoice::Action::kWait);
  EXPECT_EQ(choice.reason, "n3 at n3:7400 has chosen another founder; give every node the same --join list");
}

}  // namespace
}  // namespace ringkv
