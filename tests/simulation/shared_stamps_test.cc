// Updates of one key that are under way at once, on whole nodes.
#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/requests/update_codec.h"
#include "tests/simulation/support/resp_caller.h"
#include "tests/simulation/support/typed_ring.h"

namespace ringkv::simulation {
namespace {

using namespace std::chrono_literals;
using Lines = RespCaller::Lines;

class SharedStamps : public testing::Test {
 protected:
  SharedStamps() {
    EXPECT_EQ(caller_.call({"DEL k"}), Lines{":0"});
    const std::string second = ring_.node(owners_[1]).name();
    ring_.network().set_interceptor(
        [this, second](const SimulatedNetwork::Way& way, const Frame& frame, const auto&) {
          if (way.to == second && frame.type == FrameType::kReplicaPut) ++copies_sent_;
          return false;
        });
  }

  void submit(const ringkv::Operation& operation, Duration timeout = 5s) {
    std::optional<ClientReply>& reply = replies_.emplace_back();
    client_.submit(
        {ClientPut{.key = "k", .change = EncodedUpdate{encode_update({operation}, false)}}, timeout},
        [&reply](ClientReply answer) { reply = std::move(answer); });
  }
  void await_replies() {
    client_.end_turn();
    for (const std::optional<ClientReply>& reply : replies_)
      ASSERT_TRUE(ring_.pass_until([&reply] { return reply.has_value(); }));
  }
  UpdateOutcome outcome(size_t number) const { return *decode_outcome(replies_.at(number)->outcome); }

  TypedRing ring_;
  const std::vector<uint32_t> owners_ = ring_.owners_of("", "k");
  SimulatedClient& client_ = ring_.client(owners_[0]);
  RespCaller caller_{ring_, owners_[0]};
  std::deque<std::optional<ClientReply>> replies_;
  size_t copies_sent_ = 0;
};

TEST_F(SharedStamps, GiveEachUpdateItsOwnResult) {
  for (int i = 0; i < 50; ++i) submit(ringkv::Operation::hash_increment("n"));
  submit(ringkv::Operation::hash_delete("absent"));

  await_replies();

  std::set<int64_t> numbers;
  for (size_t i = 0; i < 50; ++i) {
    EXPECT_TRUE(outcome(i).written);
    numbers.insert(outcome(i).results.at(0).number);
  }
  EXPECT_EQ(numbers.size(), 50U);
  EXPECT_FALSE(outcome(50).written);
  EXPECT_EQ(caller_.call({"HGET k n"}), Lines{"50"});
  EXPECT_LE(copies_sent_, 5U);
}

TEST_F(SharedStamps, LetOnlyTheUpdateWithAFaultFail) {
  submit(ringkv::Operation::increment(1));
  submit(ringkv::Operation::increment(10));
  submit(ringkv::Operation::set_add("m"));
  submit(ringkv::Operation::increment(100));

  await_replies();

  EXPECT_EQ(replies_[1]->status, Status());
  EXPECT_EQ(replies_[2]->status.reason(), StatusReason::kWrongType);
  EXPECT_EQ(replies_[3]->status, Status());
  EXPECT_EQ(caller_.call({"GET k"}), Lines{"111"});
}

TEST_F(SharedStamps, NeverApplyAnUpdateThatHasTimedOut) {
  for (const uint32_t other : {owners_[1], owners_[2]})
    ring_.network().delay({ring_.node(owners_[0]).name(), ring_.node(other).name()}, 400ms);
  submit(ringkv::Operation::increment(1));
  submit(ringkv::Operation::increment(10), 200ms);
  submit(ringkv::Operation::increment(100));

  await_replies();
  ring_.heal();

  EXPECT_FALSE(replies_[1]->status.ok());
  EXPECT_EQ(replies_[2]->status, Status());
  EXPECT_EQ(caller_.call({"GET k"}), Lines{"101"});
}

TEST_F(SharedStamps, ServeThePipelineOfARedisClientInItsOrder) {
  Lines commands;
  Lines expected;
  for (int i = 1; i <= 200; ++i) {
    commands.insert(commands.end(), {"INCR k", "SADD k m", "INCR other"});
    expected.insert(
        expected.end(),
        {cat(":", i), "-WRONGTYPE Operation against a key holding the wrong kind of value", cat(":", i)});
  }

  EXPECT_EQ(caller_.call(commands), expected);

  EXPECT_LE(copies_sent_, 60U);
}

}  // namespace
}  // namespace ringkv::simulation
