#include "replication/convergence/catch_up.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/replication/support/round_fixture.h"

namespace ringkv {
namespace {

// Node 1 of three has just begun to serve.
class CatchingUp : public testing::Test {
 protected:
  explicit CatchingUp(Duration round_interval = std::chrono::seconds(10)) : cluster_(3, round_interval) {
    catch_up().start(cluster_.now);
  }

  CatchUp& catch_up() { return cluster_.node(1).convergence->catch_up(); }
  bool has_caught_up() { return catch_up().ask().empty(); }
  void pass_seconds(int count) { cluster_.run_for(std::chrono::seconds(count)); }
  void see(const ClusterView& view) {
    auto& node = cluster_.node(1);
    cluster_.act(node, [&](auto& outbox) { node.convergence->set_view(view, cluster_.moment(), outbox); });
  }

  RoundFixture cluster_;
};

TEST_F(CatchingUp, NeedsARoundFromEachReachableOwnerAndSaysWhich) {
  cluster_.put(3, "key", "missed");
  cluster_.hold = [](const auto& letter) { return letter.from == NodeId{3}; };
  pass_seconds(7);
  EXPECT_EQ(catch_up().ask(), (std::vector<std::string>{"n1 has not finished a round of anti-entropy with n3",
                                                        "n3: doesn't answer"}));

  cluster_.hold = nullptr;
  pass_seconds(2);

  EXPECT_TRUE(has_caught_up());
  EXPECT_EQ(cluster_.stored(1, "key").versions.size(), 1U);
}

TEST_F(CatchingUp, WaitsBrieflyForAnUnreachableOwnerAndIgnoresItsReturn) {
  cluster_.hold = [](const auto& letter) { return letter.from == NodeId{3}; };
  cluster_.see_reachable(1, 3, false);
  pass_seconds(2);
  EXPECT_FALSE(has_caught_up());
  pass_seconds(2);
  EXPECT_TRUE(has_caught_up());

  cluster_.see_reachable(1, 3, true);
  pass_seconds(1);
  EXPECT_TRUE(has_caught_up());
}

TEST_F(CatchingUp, WaitsLongerIfItReachesNoOwnerAtAll) {
  see({.unreachable = {NodeId{2}, NodeId{3}}});
  pass_seconds(59);
  EXPECT_FALSE(has_caught_up());
  pass_seconds(2);
  EXPECT_TRUE(has_caught_up());
}

TEST_F(CatchingUp, WaitsLongerForAnOwnerThatIsConnectedButSilent) {
  ClusterView view;
  view.unreachable = view.silent = {NodeId{3}};
  see(view);
  pass_seconds(59);
  EXPECT_FALSE(has_caught_up());
  pass_seconds(2);
  EXPECT_TRUE(has_caught_up());
}

TEST_F(CatchingUp, BeginsAgainAfterALossOfDataAndThenNeedsCompletePartitions) {
  pass_seconds(2);
  ASSERT_TRUE(has_caught_up());

  auto& node = cluster_.node(1);
  cluster_.act(node, [&](auto& outbox) { node.convergence->lose_all(outbox); });
  cluster_.see_reachable(1, 3, false);
  pass_seconds(15);
  ASSERT_EQ(catch_up().ask().size(), 1U);
  EXPECT_TRUE(catch_up().ask().front().starts_with("n1 is still fetching "));

  cluster_.see_reachable(1, 3, true);
  pass_seconds(2);
  EXPECT_TRUE(has_caught_up());
}

class CatchingUpWithoutInterval : public CatchingUp {
 protected:
  CatchingUpWithoutInterval() : CatchingUp(Duration::zero()) {}
};

TEST_F(CatchingUpWithoutInterval, RunsRoundsOnlyFromTheFirstQuestionUntilItHasCaughtUp) {
  pass_seconds(10);
  EXPECT_EQ(cluster_.statistics(1).rounds, 0U);

  EXPECT_FALSE(has_caught_up());
  pass_seconds(1);
  EXPECT_TRUE(has_caught_up());
  pass_seconds(10);
  EXPECT_EQ(cluster_.statistics(1).rounds, 2U);
}

}  // namespace
}  // namespace ringkv
