// The writes of a bucket that takes updates go to one owner, also beside restarts, cut links and frozen
// nodes.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/requests/update_codec.h"
#include "base/text.h"
#include "tests/simulation/support/resp_caller.h"
#include "tests/simulation/support/typed_ring.h"

namespace ringkv::simulation {
namespace {

class FirstOwner : public testing::Test {
 protected:
  using Lines = RespCaller::Lines;
  using Milliseconds = std::chrono::milliseconds;

  static ClientPut increment() {
    return {.key = "k", .change = EncodedUpdate{encode_update({ringkv::Operation::increment()}, false)}};
  }
  static ClientPut put(const std::string& value) { return {.key = "k", .change = PutValue{value}}; }

  // Returns the number of the node that has stamped a put through that node.
  uint32_t stamper_of_put_at(uint32_t node) {
    const ClientReply reply = ring_.ask_at(node, put("0"));
    EXPECT_EQ(reply.status, Status());
    for (const uint32_t owner : owners_) {
      if (ring_.node(owner).running() && ring_.node(owner).life()->store().actor().boot == reply.boot)
        return owner;
    }
    return 0;
  }
  void cut_link_and_wait() {
    ring_.cut(owners_[0], owners_[1]);
    ring_.settle();
  }
  std::vector<std::string> values() {
    const ClientReply reply = ring_.ask_at(owners_[2], ClientGet{.key = "k"});
    EXPECT_EQ(reply.status, Status());
    return reply.status.ok() ? std::get<GetResult>(reply.body).values : Lines();
  }
  Time now() { return ring_.world().events.now(); }

  TypedRing ring_;
  const std::vector<uint32_t> owners_ = ring_.owners_of("", "k");
};

TEST_F(FirstOwner, GetsThePutsOfOtherOwnersOnlyFromTheFirstUpdateOn) {
  EXPECT_EQ(stamper_of_put_at(owners_[1]), owners_[1]);

  ASSERT_EQ(ring_.ask_at(owners_[2], increment()).status, Status());

  for (const uint32_t owner : owners_) EXPECT_EQ(stamper_of_put_at(owner), owners_[0]);
}

TEST_F(FirstOwner, GetsThePutsOfARestartedOwnerAfterTheNextUpdate) {
  ASSERT_EQ(ring_.ask_at(owners_[0], increment()).status, Status());
  ring_.restart(owners_[1]);

  ASSERT_EQ(ring_.ask_at(owners_[0], increment()).status, Status());
  ASSERT_EQ(stamper_of_put_at(owners_[0]), owners_[0]);
  ring_.pass(Milliseconds(100));

  EXPECT_EQ(stamper_of_put_at(owners_[1]), owners_[0]);
}

TEST_F(FirstOwner, GetsThePutsOfOtherOwnersThroughARollingRestart) {
  ASSERT_EQ(ring_.ask_at(owners_[0], increment()).status, Status());
  ASSERT_EQ(stamper_of_put_at(owners_[0]), owners_[0]);

  for (const uint32_t owner : owners_) ring_.restart(owner);

  for (const uint32_t owner : owners_) EXPECT_EQ(stamper_of_put_at(owner), owners_[0]);
}

TEST_F(FirstOwner, WaitsOnlyOnceAndBrieflyForAFrozenOwner) {
  ClientPut other = increment();
  other.bucket = "other";
  ASSERT_EQ(ring_.ask_at(1, ClientCreateBucket{{.name = "other"}}).status, Status());
  ASSERT_EQ(ring_.ask_at(1, other).status, Status());
  ring_.node(owners_[2]).freeze(std::chrono::seconds(30));

  const Time began = now();
  EXPECT_EQ(ring_.ask_at(owners_[0], increment()).status, Status());
  const Time first_ended = now();
  EXPECT_EQ(ring_.ask_at(owners_[0], increment()).status, Status());

  EXPECT_LT(first_ended - began, Milliseconds(1300));
  EXPECT_LT(now() - first_ended, Milliseconds(300));
}

TEST_F(FirstOwner, DecidesConditionsAloneWhileALinkIsCut) {
  RespCaller one(ring_, owners_[0]);
  RespCaller other(ring_, owners_[1]);
  ASSERT_EQ(one.call({"SET k 0"}), Lines{"+OK"});
  cut_link_and_wait();

  for (int round = 0; round < 20; ++round) {
    ASSERT_EQ(other.call({"DEL k"}), Lines{":1"});
    one.send({"SETNX k one"});
    other.send({"SETNX k other"});

    const bool has_one_won = one.replies() == Lines{":1"};
    ASSERT_EQ(other.replies(), Lines{has_one_won ? ":0" : ":1"});
  }
}

TEST_F(FirstOwner, IsPassedOverIfTheRelayLosesItToo) {
  ASSERT_EQ(ring_.ask_at(owners_[0], increment()).status, Status());
  cut_link_and_wait();
  ASSERT_EQ(stamper_of_put_at(owners_[1]), owners_[0]);

  ring_.node(owners_[0]).kill();
  ring_.pass(Milliseconds(100));

  EXPECT_EQ(stamper_of_put_at(owners_[1]), owners_[1]);
}

TEST_F(FirstOwner, AppliesARelayedIncrementOnceAlthoughItsReplyIsLost) {
  ASSERT_EQ(ring_.ask_at(owners_[0], increment()).status, Status());
  cut_link_and_wait();
  const std::string& relay = ring_.node(owners_[2]).name();
  ring_.network().set_interceptor(
      [&relay](const SimulatedNetwork::Way& way, const Frame& frame, const auto&) {
        return way.to == relay && frame.type == FrameType::kForwardedReply;
      });
  const ClientReply lost = ring_.ask_at(owners_[1], increment());
  ASSERT_EQ(lost.status.code(), StatusCode::kUnknownOutcome);
  ring_.network().set_interceptor(nullptr);
  ring_.restart(owners_[0]);

  const OperationName name = operation_named_in(lost).value_or(OperationName());
  ClientPut again = increment();
  again.operation = name.operation;
  again.first_tried = name.boot;
  for (const uint32_t owner : owners_)
    EXPECT_EQ(ring_.ask_at(owner, again).status.code(), StatusCode::kUnknownOutcome);

  EXPECT_EQ(values(), Lines{"2"});
}

TEST_F(FirstOwner, ThatFreezesLeavesFewWritesUnknown) {
  ASSERT_EQ(ring_.ask_at(owners_[1], increment()).status, Status());
  std::map<StatusCode, int> outcomes;
  ring_.node(owners_[0]).freeze(std::chrono::seconds(30));

  for (int i = 0; i < 1000; ++i) {
    ring_.node(owners_[1]).submit(increment(), "increments", [&outcomes](const ClientReply& reply) {
      ++outcomes[reply.status.code()];
    });
    ring_.pass(Milliseconds(4));
  }
  ring_.settle();

  EXPECT_LE(outcomes[StatusCode::kUnknownOutcome], 4);
  EXPECT_EQ(outcomes[StatusCode::kOk] + outcomes[StatusCode::kUnknownOutcome], 1000);
  EXPECT_EQ(values(), Lines{cat(1 + outcomes[StatusCode::kOk])});
}

TEST_F(FirstOwner, ThatIsFrozenGetsNoFurtherWriteAfterOneHasTimedOut) {
  ASSERT_EQ(ring_.ask_at(owners_[1], increment()).status, Status());
  ring_.node(owners_[0]).freeze(std::chrono::seconds(30));
  ring_.node(owners_[1]).submit(put("brief"), "puts", [](const ClientReply&) {}, Milliseconds(100));
  ring_.pass(Milliseconds(300));

  EXPECT_EQ(stamper_of_put_at(owners_[1]), owners_[1]);
}

TEST_F(FirstOwner, ThatOnlyPausesGetsTheWritesThatWereHeldBackInTheirOrder) {
  ASSERT_EQ(ring_.ask_at(owners_[1], increment()).status, Status());
  int acknowledged = 0;
  ring_.node(owners_[0]).freeze(Milliseconds(300));

  for (int i = 0; i < 20; ++i) {
    ring_.node(owners_[1]).submit(put(cat(i)), "puts", [&acknowledged](const ClientReply& reply) {
      acknowledged += reply.status.ok();
    });
    ring_.pass(Milliseconds(10));
  }
  ring_.pass(Milliseconds(500));

  EXPECT_EQ(acknowledged, 20);
  EXPECT_EQ(values(), Lines{"19"});
}

}  // namespace
}  // namespace ringkv::simulation
