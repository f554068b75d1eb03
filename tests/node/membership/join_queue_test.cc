#include "node/membership/join_queue.h"

#include <gtest/gtest.h>

#include <chrono>
#include <vector>

namespace ringkv {
namespace {

class JoinQueueTest : public testing::Test {
 protected:
  void ask(uint64_t node) {
    queue_.add(
        {.node = NodeId{node}}, [this](const JoinAnswer& answer) { answers_.push_back(answer); }, now_);
  }
  void pass(int milliseconds) {
    now_ += std::chrono::milliseconds(milliseconds);
    queue_.on_tick(now_);
  }

  JoinQueue queue_;
  Time now_ = Time() + std::chrono::hours(1);
  std::vector<JoinAnswer> answers_;
};

TEST_F(JoinQueueTest, ANodeIsToldToWaitAfterASecondAndKeepsItsPlaceWhileItAsks) {
  ask(1);
  ask(2);
  pass(999);
  EXPECT_TRUE(answers_.empty());
  pass(1);
  ASSERT_EQ(answers_.size(), 2U);
  EXPECT_TRUE(answers_[0].not_yet);

  ask(2);
  ask(1);
  EXPECT_EQ(queue_.undecided().at(0).request.node, NodeId{1});
  pass(2000);
  ask(2);
  pass(2000);
  ASSERT_EQ(queue_.undecided().size(), 1U);
  EXPECT_EQ(queue_.undecided()[0].request.node, NodeId{2});
}

TEST_F(JoinQueueTest, ARefusalIsKeptUntilTheNodeAsksAgain) {
  ask(1);
  pass(1000);
  queue_.decide(queue_.undecided().at(0).ticket, {.status = forbidden("too heavy")});
  EXPECT_FALSE(queue_.is_due({}, now_));

  ask(1);
  EXPECT_EQ(answers_.back().status.message(), "too heavy");
  EXPECT_FALSE(queue_.has({.node = NodeId{1}}));
}

TEST_F(JoinQueueTest, ASteadyStreamOfNodesDelaysTheFirstByThreeSeconds) {
  for (uint64_t node = 1; node <= 30; ++node) {
    ask(node);
    pass(100);
    EXPECT_EQ(queue_.is_due(std::chrono::milliseconds(200), now_), node == 30);
  }
}

}  // namespace
}  // namespace ringkv
