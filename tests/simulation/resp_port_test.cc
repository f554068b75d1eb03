// The Redis port of whole nodes: the order of pipelined commands, and what its replies promise under faults.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "base/text.h"
#include "tests/simulation/support/resp_caller.h"
#include "tests/simulation/support/typed_ring.h"

namespace ringkv::simulation {
namespace {

class RespPort : public testing::Test {
 protected:
  using Lines = RespCaller::Lines;

  // Only an error that begins with UNKNOWN leaves open whether an increment counts.
  void count(const Lines& replies) {
    for (const std::string& reply : replies) {
      acknowledged_ += reply.starts_with(':') ? 1 : 0;
      unknown_ += reply.starts_with("-UNKNOWN ") ? 1 : 0;
      EXPECT_TRUE(reply.starts_with(':') || reply.starts_with("-UNKNOWN ") ||
                  reply.starts_with("-UNAVAILABLE "))
          << reply;
    }
  }

  TypedRing ring_;
  const std::vector<uint32_t> owners_ = ring_.owners_of("", "k");
  int acknowledged_ = 0;
  int unknown_ = 0;
};

// The connection's node forwards the writes but reads by itself, so a read would be faster.
TEST_F(RespPort, RunsTheCommandsOfOneKeyInOrder) {
  RespCaller caller(ring_, owners_[2]);
  ring_.network().delay({ring_.node(owners_[2]).name(), ring_.node(owners_[0]).name()},
                        std::chrono::milliseconds(50));

  EXPECT_EQ(caller.call({"SET k 5", "GET k", "INCR k", "APPEND k 0", "GET k", "DEL k", "GET k"}),
            (Lines{"+OK", "5", ":6", ":2", "60", ":1", "$-1"}));
}

TEST_F(RespPort, RunsCommandsOfDifferentKeysAtOnceAndRepliesInOrder) {
  RespCaller caller(ring_, 1);
  ASSERT_EQ(caller.call({"SET k v"}), Lines{"+OK"});
  constexpr Duration kDelay = std::chrono::milliseconds(50);
  for (const char* other : {"n2", "n3"}) ring_.network().delay({"n1", other}, kDelay);
  Lines commands;
  Lines expected;
  for (int key = 1; key <= 100; ++key) {
    commands.push_back(cat("INCRBY key", key, " ", key));
    expected.push_back(cat(":", key));
  }
  const Time start = ring_.world().events.now();

  EXPECT_EQ(caller.call(commands), expected);

  EXPECT_LT(ring_.world().events.now() - start, 10 * kDelay);
}

TEST_F(RespPort, AnswersWithAnErrorAndNotWithNilWhereAKeyCannotBeRead) {
  RespCaller writer(ring_, 1, "writer");
  ASSERT_EQ(writer.call({"SET k v"}), Lines{"+OK"});
  ring_.cut_off(1);
  ring_.settle();
  ring_.pass(std::chrono::seconds(10));  // The node closes its connections once.
  RespCaller caller(ring_, 1);

  for (const char* command : {"GET k", "MGET k other", "EXISTS k", "SET k other"})
    EXPECT_EQ(caller.call({command}).at(0).substr(0, 13), "-UNAVAILABLE ") << command;

  ring_.heal();
  EXPECT_EQ(caller.call({"GET k"}), Lines{"v"});
}

TEST_F(RespPort, CountsEachAcknowledgedIncrementOnceWhileTheFirstOwnerFails) {
  RespCaller second(ring_, owners_[1]);
  RespCaller third(ring_, owners_[2]);
  count(second.call({"INCR k"}));

  for (int round = 0; round < 8; ++round) {
    for (RespCaller* caller : {&second, &third}) caller->send(Lines(20, "INCR k"));
    ring_.pass(std::chrono::microseconds(700 * (round + 1)));
    if (round % 2 == 0) {
      ring_.node(owners_[0]).cut_power();
    } else {
      ring_.cut_off(owners_[0]);
    }
    for (RespCaller* caller : {&second, &third}) count(caller->replies());
    ring_.network().heal_all();
    ring_.restart(owners_[0]);
  }

  const int value = std::stoi(second.call({"GET k"}).at(0));
  EXPECT_GE(value, acknowledged_);
  EXPECT_LE(value, acknowledged_ + unknown_);
  EXPECT_GT(acknowledged_, 100);
  EXPECT_GT(unknown_, 0);
}

}  // namespace
}  // namespace ringkv::simulation
