#include "replication/convergence/hints_first.h"

#include <gtest/gtest.h>

#include <chrono>
#include <vector>

#include "tests/replication/support/round_fixture.h"

namespace ringkv {
namespace {

constexpr NodeId kReturned{2};
constexpr NodeId kThird{3};

// n1 holds a hint for n2.
class HintsFirstTest : public testing::Test {
 protected:
  HintsFirstTest() { cluster_.node(1).hints->stage(kReturned, "key", "record", ""); }

  RoundFixture cluster_{3};
  Time now_ = cluster_.now;
  RingView view_{NodeId{1}, cluster_.ring, &token_of};
  HintsFirst first_{view_, *cluster_.node(1).hints};
};

TEST_F(HintsFirstTest, LaterHintsDoNotCount) {
  first_.on_return(kReturned, now_);
  EXPECT_TRUE(first_.must_wait(kReturned, now_));
  EXPECT_FALSE(first_.must_wait(kThird, now_));
  first_.on_walk_ended(kReturned);
  first_.on_delivered(kReturned, now_);
  EXPECT_FALSE(first_.must_wait(kReturned, now_));
}

TEST_F(HintsFirstTest, EachDeliveryRenewsThePatience) {
  first_.on_return(kReturned, now_);
  first_.on_delivered(kReturned, now_ += std::chrono::seconds(9));
  EXPECT_TRUE(first_.must_wait(kReturned, now_ + std::chrono::seconds(9)));
  EXPECT_FALSE(first_.must_wait(kReturned, now_ + std::chrono::seconds(10)));
}

TEST_F(HintsFirstTest, ARestoredLinkDoesNotRenewThePatience) {
  first_.on_return(kReturned, now_);
  first_.on_return(kReturned, now_ + std::chrono::seconds(9));
  EXPECT_FALSE(first_.must_wait(kReturned, now_ + HintsFirst::kPatience));
}

TEST_F(HintsFirstTest, AMemberThatStaysUnreachableIsToldToWaitOnlyOnce) {
  ClusterView view;
  view.unreachable = {kReturned};
  view_.set_view(view);
  RoundDigests digests;
  first_.report(kReturned, now_, digests);
  EXPECT_TRUE(digests.has_hints);
  first_.on_walk_ended(kReturned);
  first_.report(kReturned, now_ + HintsFirst::kPatience, digests);
  EXPECT_FALSE(digests.has_hints);
}

TEST_F(HintsFirstTest, OneHoldersBacklogHoldsAllPullsUntilItIsSilent) {
  first_.on_report(kThird, {.has_hints = true}, now_);
  EXPECT_TRUE(first_.must_wait(kReturned, now_));
  EXPECT_EQ(first_.poll(now_), std::vector{kThird});
  EXPECT_TRUE(first_.poll(now_ + HintsFirst::kPatience).empty());
  EXPECT_FALSE(first_.awaits_hints());
}

TEST_F(HintsFirstTest, AMemberThatAwaitsHintsHoldsOnlyThePullsFromIt) {
  first_.on_report(kThird, {.awaits_hints = true}, now_);
  EXPECT_TRUE(first_.must_wait(kThird, now_));
  EXPECT_FALSE(first_.must_wait(kReturned, now_));
  first_.on_report(kThird, {}, now_);
  EXPECT_FALSE(first_.must_wait(kThird, now_));
}

}  // namespace
}  // namespace ringkv
