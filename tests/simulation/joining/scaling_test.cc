// Nodes that join at the same time, and nodes that ask to leave.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <optional>
#include <string>

#include "base/requests/admin_requests.h"
#include "base/text.h"
#include "replication/topology/ring_changes.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

using namespace std::chrono_literals;

class Scaling : public testing::Test {
 protected:
  static constexpr int kKeys = 200;

  Scaling() {
    for (const uint32_t number : {1, 2, 3}) ring_.node(number).start();
    CHECK(ring_.pass_until([this] { return ring_.knows(1, 3) && ring_.knows(2, 3) && ring_.knows(3, 3); }));
    EXPECT_EQ(ask(1, ClientCreateBucket{{.name = "exact", .conflict = "consistent"}}).status, Status());
    ring_.pass(10s);
    for (int key = 0; key < kKeys; ++key) EXPECT_EQ(ask(1, put_of(key)).status, Status());
  }

  static ClientPut put_of(int key) {
    return {.bucket = key % 2 == 0 ? "" : "exact", .key = cat(key), .change = PutValue{cat(key)}};
  }
  const RingDescription& ring() { return ring_.node(1).life()->ring().description(); }

  ClientReply ask(uint32_t number, const ClientRequest::Body& request) {
    std::optional<ClientReply> answer;
    ring_.node(number).submit(request, "a request", [&answer](const ClientReply& reply) { answer = reply; });
    CHECK(ring_.pass_until([&answer] { return answer.has_value(); }));
    return *answer;
  }

  bool settles_at(size_t members) {
    const auto is_full = [](const Member& member) {
      return member.voter && member.status == MemberStatus::kNormal;
    };
    return ring_.pass_until(
        [&] {
          return ring().members.size() == members && !ring().change &&
                 std::ranges::all_of(ring().members, is_full);
        },
        5min);
  }

  void expect_all_keys(uint32_t number) {
    for (int key = 0; key < kKeys; ++key) {
      const ClientReply reply = ask(number, ClientGet{.bucket = put_of(key).bucket, .key = cat(key)});
      ASSERT_EQ(reply.status, Status());
      EXPECT_EQ(std::get<GetResult>(reply.body).values, std::vector<std::string>{cat(key)});
    }
  }

  // The change of n4 can't end while that node is frozen.
  void start_n5_behind_n4() {
    ring_.node(4).start();
    ASSERT_TRUE(ring_.pass_until([this] { return ring().change.has_value(); }));
    ASSERT_TRUE(ring().change && !ring().change->switched);
    ring_.node(4).freeze(60s);
    ring_.node(5).start();
    ASSERT_TRUE(ring_.pass_until([this] { return ring_.knows(5, 5) && ring_.knows(1, 5); }, 20s));
    ASSERT_TRUE(ring().change && is_queued(ring(), *ring().find_member("n5")));
  }

  SmallRing ring_{6};
};

TEST_F(Scaling, ASecondJoinerServesWhileTheFirstGetsItsData) {
  ASSERT_NO_FATAL_FAILURE(start_n5_behind_n4());
  ring_.pass(10s);
  expect_all_keys(5);
  EXPECT_EQ(ask(5, put_of(0)).status, Status());
  EXPECT_EQ(ring_.node(5).life()->store().leaves().keys(), 0U);

  ASSERT_TRUE(settles_at(5));
  EXPECT_GT(ring_.node(5).life()->store().leaves().keys(), 80U);
  expect_all_keys(5);
}

TEST_F(Scaling, AQueuedJoinerOutlastsTheCancelledJoinBeforeIt) {
  ASSERT_NO_FATAL_FAILURE(start_n5_behind_n4());
  ASSERT_EQ(ask(1, ClientCancelPlan{ring().epoch}).status, Status());

  ASSERT_TRUE(settles_at(4));
  EXPECT_EQ(ring().find_member("n4"), nullptr);
  EXPECT_GT(ring_.node(5).life()->store().leaves().keys(), 100U);
  expect_all_keys(5);
}

TEST_F(Scaling, AQueuedJoinerOutlastsAnotherThatDies) {
  ASSERT_NO_FATAL_FAILURE(start_n5_behind_n4());
  ring_.node(6).start();
  ASSERT_TRUE(ring_.pass_until([this] { return ring_.knows(6, 6); }, 20s));
  ring_.node(6).freeze(1h);
  ring_.pass(11min);

  ASSERT_TRUE(settles_at(5));
  expect_all_keys(5);
}

TEST_F(Scaling, NodesThatAskTogetherLeaveUntilOnlyTheCopiesRemain) {
  for (const uint32_t number : {4, 5}) ring_.node(number).start();
  ASSERT_TRUE(settles_at(5));

  int stayers = 0;
  for (int round = 0; round < 300 && ring().members.size() > 3; ++round) {
    stayers = 0;
    for (const uint32_t number : {2, 3, 4, 5}) {
      if (!ring_.node(number).serving()) continue;
      ring_.node(number).ask(ClientLeave(), "the leave", [&stayers](const Status& status) {
        stayers += status.code() == StatusCode::kForbidden ? 1 : 0;
      });
    }
    ring_.pass(1s);
  }

  ASSERT_TRUE(settles_at(3));
  EXPECT_EQ(stayers, 2);
  expect_all_keys(1);
}

TEST_F(Scaling, ALeaverFinishesItsRequestsAndThenRefuses) {
  ring_.node(4).start();
  ASSERT_TRUE(settles_at(4));
  ASSERT_EQ(ask(4, ClientLeave()).status, Status());
  for (const char* other : {"n1", "n2", "n3"}) ring_.network().delay({other, "n4"}, 300ms);
  // Any switch of owners can leave a consistent write unknown until its client repeats it.
  ASSERT_TRUE(ring_.pass_until([this] {
    const std::optional<RingChange>& change = ring_.node(4).life()->ring().description().change;
    return change && change->switched;
  }));

  int written = 0;
  int open = 0;
  int refused = 0;
  const auto on_reply = [&](const ClientReply& reply) {
    --open;
    if (reply.status.ok()) ++written;
    if (reply.status.ok()) return;
    ++refused;
    EXPECT_EQ(reply.status.code(), StatusCode::kUnavailable) << reply.status.to_string();
    EXPECT_EQ(reply.status.reason(), StatusReason::kNodeLeft) << reply.status.to_string();
  };
  for (int key = 0; key < 6000 && ring_.node(4).serving(); ++key) {
    ++open;
    ring_.node(4).submit(put_of(kKeys + key), "a put", on_reply);
    ring_.pass(20ms);
  }
  ring_.pass(10s);

  EXPECT_TRUE(ring_.node(4).has_left());
  EXPECT_GT(written, 0);
  EXPECT_GT(refused, 0);
  EXPECT_EQ(open, 0);
}

}  // namespace
}  // namespace ringkv::simulation
