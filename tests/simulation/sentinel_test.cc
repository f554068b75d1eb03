// The nodes learn each other's Redis addresses through gossip, and name a ready one as the master.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <list>
#include <string>

#include "base/text.h"
#include "tests/simulation/support/resp_caller.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

class Sentinel : public testing::Test {
 protected:
  // Finds a client of n1 whose master is n2.
  void SetUp() override {
    ring_.found();
    ring_.pass(std::chrono::seconds(10));
    do {
      ASSERT_LT(callers_.size(), 50U);
      callers_.emplace_back(ring_, 1, cat("caller", callers_.size()));
    } while (master() != ring_.node(2).resp_address());
  }

  // Returns the lines that arrive within `time`.
  RespCaller::Lines lines_after(const RespCaller::Lines& commands, Duration time) {
    callers_.back().send(commands);
    ring_.pass(time);
    return callers_.back().replies();
  }

  std::string master() {
    const auto lines =
        lines_after({"SENTINEL GET-MASTER-ADDR-BY-NAME ringkv"}, std::chrono::milliseconds(100));
    return cat(lines.at(1), ":", lines.at(2));
  }

  SmallRing ring_{3};
  std::list<RespCaller> callers_;
};

TEST_F(Sentinel, NamesAnotherNodeWhileTheMasterIsFrozen) {
  ring_.node(2).freeze(std::chrono::seconds(20));
  ring_.pass(std::chrono::seconds(6));
  EXPECT_NE(master(), ring_.node(2).resp_address());

  ring_.pass(std::chrono::seconds(30));
  EXPECT_EQ(master(), ring_.node(2).resp_address());
}

TEST_F(Sentinel, KeepsTheMasterIfAnotherNodeIsLost) {
  ring_.node(3).kill();
  ring_.pass(std::chrono::seconds(10));

  EXPECT_EQ(master(), ring_.node(2).resp_address());
}

TEST_F(Sentinel, NamesNobodyWithoutAQuorum) {
  ring_.node(2).freeze(std::chrono::seconds(30));
  ring_.node(3).freeze(std::chrono::seconds(30));
  ring_.pass(std::chrono::seconds(25));
  callers_.emplace_back(ring_, 1, "late");
  EXPECT_EQ(lines_after({"SENTINEL MASTERS"}, std::chrono::seconds(1)), RespCaller::Lines{"*0"});

  ring_.pass(std::chrono::seconds(30));
  EXPECT_EQ(lines_after({"SENTINEL MASTERS"}, std::chrono::seconds(1)).at(0), "*1");
}

TEST_F(Sentinel, TellsASubscriberOnceThatItsMasterHasStopped) {
  EXPECT_EQ(lines_after({"SUBSCRIBE +switch-master"}, std::chrono::seconds(5)),
            (RespCaller::Lines{"*3", "subscribe", "+switch-master", ":1"}));

  ring_.node(2).stop();

  const RespCaller::Lines message = lines_after({}, std::chrono::seconds(2));
  ASSERT_EQ(message.size(), 4U);
  EXPECT_EQ(lines_after({"UNSUBSCRIBE"}, std::chrono::seconds(5)).size(), 4U);
  std::string expected = cat("ringkv ", ring_.node(2).resp_address(), " ", master());
  std::replace(expected.begin(), expected.end(), ':', ' ');
  EXPECT_EQ(message[3], expected);
}

}  // namespace
}  // namespace ringkv::simulation
