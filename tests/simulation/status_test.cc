// What whole nodes report about their cluster, and what they do with a bucket that another node has created.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "base/text.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Three nodes that hold one key.
class ThreeNodes : public testing::Test {
 protected:
  ThreeNodes() {
    ring_.found();
    EXPECT_TRUE(ask(1, ClientPut{.key = "k", .change = PutValue{"v"}, .w = 3}).status.ok());
    ring_.pass(seconds(3));
  }

  ClientReply ask(uint32_t number, const ClientRequest::Body& request) {
    std::unique_ptr<SimulatedClient>& client = clients_[number];
    if (client == nullptr) {
      client = std::make_unique<SimulatedClient>(
          ring_.world(), ring_.network(),
          SimulatedClient::Settings{cat("client", number), ring_.node(number).client_addresses(), false, 1,
                                    number});
    }
    return ring_.ask(*client, request);
  }
  ClusterStatus status() { return get_body<ClusterStatus>(ask(1, ClientStatus{.check_health = true}).body); }
  double lag_of(uint32_t number) { return status().members.at(number - 1).lag_seconds.value_or(-1); }
  void cut(const std::string& one, const std::string& other) {
    ring_.network().cut({one, other});
    ring_.network().cut({other, one});
  }
  bool knows_bucket(uint32_t number) {
    return ring_.node(number).life()->ring().description().find_bucket("b") != nullptr;
  }

  SmallRing ring_{3};
  std::map<uint32_t, std::unique_ptr<SimulatedClient>> clients_;
};

using NewBucket = ThreeNodes;
using CheckedStatus = ThreeNodes;
using StatusLag = ThreeNodes;

class CutLinks : public ThreeNodes {
 protected:
  ClusterStatus status_at(uint32_t number) {
    return get_body<ClusterStatus>(ask(number, ClientStatus{.check_health = true}).body);
  }
  // The text has one "A-B " for each link, with the names of a link in order.
  std::string links_at(uint32_t number) {
    std::string text;
    const ClusterHealth health = status_at(number).health.value();
    for (const CutLink& link : health.cut_links)
      text += cat(std::min(link.one, link.other), "-", std::max(link.one, link.other), " ");
    return text;
  }
  void expect_everywhere(const std::string& links) {
    for (const uint32_t number : {1, 2, 3}) EXPECT_EQ(links_at(number), links) << "at n" << number;
  }
  void expect_no_claim_for(Duration duration, const std::vector<uint32_t>& numbers) {
    for (Duration passed{}; passed < duration; passed += milliseconds(200)) {
      ring_.pass(milliseconds(200));
      for (const uint32_t number : numbers) {
        if (!ring_.node(number).serving()) continue;
        const ClusterStatus status = status_at(number);
        ASSERT_TRUE(status.health.value().cut_links.empty()) << status.health->summary;
        for (const MemberInfo& member : status.members) ASSERT_FALSE(member.cut_off) << member.name;
      }
    }
  }
};

TEST_F(CutLinks, AreReportedAtEveryNodeUntilTheyHeal) {
  cut("n1", "n2");
  ring_.pass(seconds(8));

  expect_everywhere("n1-n2 ");
  for (const uint32_t number : {1, 2, 3}) {
    const ClusterHealth health = status_at(number).health.value();
    EXPECT_TRUE(health.healthy);
    ASSERT_EQ(health.warnings.size(), 1U);
    EXPECT_NE(health.summary.find("can't reach each other, although both are running"), std::string::npos);
  }
  ring_.network().heal_all();
  ring_.pass(seconds(5));
  expect_everywhere("");
}

TEST_F(CutLinks, AreReportedIfOnlyOneDirectionIsCut) {
  ring_.network().cut({"n2", "n3"});
  ring_.pass(seconds(8));
  expect_everywhere("n2-n3 ");
}

TEST_F(CutLinks, AreReportedAgainAfterOneEndHasRestarted) {
  cut("n1", "n2");
  ring_.pass(seconds(8));
  ring_.node(2).kill();
  ring_.pass(seconds(1));
  EXPECT_EQ(links_at(3), "");
  ring_.pass(seconds(6));
  EXPECT_EQ(links_at(1), "");

  ring_.node(2).start();
  ring_.pass(seconds(15));
  expect_everywhere("n1-n2 ");
}

TEST_F(CutLinks, AreNotClaimedForAMemberThatDiesOrRestarts) {
  for (const int downtime_ms : {200, 1400, 3000, 7200, 20'600}) {
    ring_.node(2).kill();
    expect_no_claim_for(milliseconds(downtime_ms), {1, 3});
    ring_.node(2).start();
    expect_no_claim_for(seconds(8), {1, 3});
  }
}

TEST_F(CutLinks, AreNotClaimedForAMemberThatIsFrozenOrIsolated) {
  ring_.node(2).freeze(seconds(10));
  expect_no_claim_for(seconds(20), {1, 3});
  cut("n1", "n2");
  cut("n3", "n2");
  expect_no_claim_for(seconds(10), {1, 2, 3});
  ring_.network().heal_all();
  expect_no_claim_for(seconds(10), {1, 2, 3});
}

TEST_F(NewBucket, IsKnownToEveryReachableMemberWhenItsCreationReturns) {
  ring_.network().delay({"n1", "n3"}, milliseconds(150));
  ASSERT_EQ(ask(1, ClientCreateBucket{{.name = "b"}}).status, Status());
  EXPECT_TRUE(knows_bucket(2));
  EXPECT_TRUE(knows_bucket(3));
}

TEST_F(NewBucket, WorksAtAMemberThatMissedItsCreation) {
  for (const char* other : {"n1", "n2"}) ring_.network().delay({other, "n3"}, milliseconds(1200));
  ASSERT_EQ(ask(1, ClientCreateBucket{{.name = "b"}}).status, Status());
  ASSERT_FALSE(knows_bucket(3));
  ring_.network().heal_all();  // what is on its way still arrives late

  const Status put = ask(3, ClientPut{.bucket = "b", .key = "k", .change = PutValue{"v"}}).status;
  EXPECT_TRUE(put.ok()) << put.to_string();
}

TEST_F(NewBucket, IsDeniedOnlyByAMemberThatReachesAMajority) {
  EXPECT_EQ(ask(3, ClientGet{.bucket = "b", .key = "k"}).status.code(), StatusCode::kInvalidArgument);
  cut("n1", "n3");
  cut("n2", "n3");
  ASSERT_EQ(ask(1, ClientCreateBucket{{.name = "b"}}).status, Status());

  EXPECT_EQ(ask(3, ClientGet{.bucket = "b", .key = "k"}).status.code(), StatusCode::kUnavailable);
  EXPECT_EQ(ask(3, ClientPut{.bucket = "b", .key = "k", .change = PutValue{"v"}}).status.code(),
            StatusCode::kUnavailable);
}

TEST_F(CheckedStatus, NoticesFrozenMembersBeforeGossipDoes) {
  EXPECT_TRUE(status().health.value().healthy);
  ring_.node(2).freeze(seconds(20));
  ring_.node(3).freeze(seconds(20));

  const ClusterStatus frozen = status();

  EXPECT_FALSE(frozen.health.value().healthy);
  EXPECT_FALSE(frozen.members[0].stale);
  EXPECT_TRUE(frozen.members[1].stale);
  ring_.pass(seconds(30));
  EXPECT_TRUE(status().health.value().healthy);
}

TEST_F(CheckedStatus, AgreesWithReadsWhileAWipedMemberHasNotRefilled) {
  ring_.node(3).kill();
  ring_.node(3).wipe();
  ring_.node(3).start();
  ASSERT_TRUE(ring_.pass_until([&] { return ring_.knows(3, 3); }));
  ring_.node(2).kill();
  ring_.pass(seconds(5));

  const ClusterStatus refilling = status();

  EXPECT_EQ(ask(1, ClientGet{.key = "k"}).status.code(), StatusCode::kUnavailable);
  EXPECT_EQ(refilling.health.value().unreadable_partitions, 64U);
  EXPECT_EQ(refilling.members[2].voter, false);
}

TEST_F(StatusLag, IsZeroInAnIdleCluster) {
  ring_.pass(seconds(30));
  for (const uint32_t number : {1, 2, 3}) EXPECT_EQ(lag_of(number), 0.0);
}

TEST_F(StatusLag, CountsFromTheFirstWriteThatAMemberMissed) {
  ring_.node(3).kill();
  ring_.pass(seconds(20));
  EXPECT_EQ(lag_of(3), -1) << "it is down, and no write is known to be missing";
  ASSERT_TRUE(ask(2, ClientPut{.key = "k", .change = PutValue{"w"}}).status.ok());
  ring_.pass(seconds(30));
  EXPECT_NEAR(lag_of(3), 29, 2);
  EXPECT_EQ(lag_of(2), 0.0);

  ring_.node(3).start();
  ring_.pass(seconds(10));
  EXPECT_EQ(lag_of(3), 0.0);
}

TEST_F(StatusLag, GrowsDuringARefillOnlyOnTheMemberThatLacksWrites) {
  for (int number = 0; number < 200; ++number)
    ASSERT_TRUE(
        ask(1, ClientPut{.key = cat("key", number), .change = PutValue{std::string(4000, 'v')}}).status.ok());
  ASSERT_TRUE(ask(1, ClientThrottle{10'000}).status.ok());
  ring_.node(3).kill();
  ring_.node(3).wipe();
  ring_.node(3).start();
  ASSERT_TRUE(ring_.pass_until([&] { return ring_.knows(3, 3); }));
  ring_.pass(seconds(20));
  EXPECT_NEAR(lag_of(3), 18, 3);
  EXPECT_EQ(lag_of(1), 0.0);

  ASSERT_TRUE(ask(1, ClientThrottle{0}).status.ok());
  ring_.pass(seconds(20));
  for (const uint32_t number : {1, 2, 3}) EXPECT_EQ(lag_of(number), 0.0);
}

}  // namespace
}  // namespace ringkv::simulation
