// Buckets that are dropped and made again while nodes are absent, hints wait and puts are under way.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <deque>
#include <set>
#include <string>
#include <variant>

#include "base/text.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

class DroppedBuckets : public testing::Test {
 protected:
  using Keys = std::set<std::string>;

  DroppedBuckets() {
    ring_.found();
    ring_.pass(std::chrono::seconds(3));
    create("b");
    EXPECT_EQ(put(1, "", "bystander", 3), Status());
  }

  // A new client each time, which asks that node alone.
  SimulatedClient& client_of(uint32_t number) {
    const SimulatedClient::Settings settings{
        cat("client", clients_.size()), ring_.node(number).client_addresses(), false, 1, clients_.size() + 1};
    return clients_.emplace_back(ring_.world(), ring_.network(), settings);
  }
  ClientReply ask(uint32_t number, const ClientRequest::Body& request) {
    return ring_.ask(client_of(number), request);
  }
  Status put(uint32_t number, const std::string& bucket, const std::string& key, uint32_t w) {
    return ask(number, ClientPut{.bucket = bucket, .key = key, .change = PutValue{"v"}, .w = w}).status;
  }
  void fill(uint32_t number, const std::string& prefix, int keys, uint32_t w) {
    SimulatedClient& client = client_of(number);
    for (int i = 0; i < keys; ++i)
      ASSERT_EQ(
          ring_.ask(client, ClientPut{.bucket = "b", .key = cat(prefix, i), .change = PutValue{"v"}, .w = w})
              .status,
          Status());
  }
  void create(const std::string& name) {
    EXPECT_EQ(ask(1, ClientCreateBucket{{.name = name}}).status, Status());
    ring_.pass(std::chrono::milliseconds(100));
  }
  Status drop(const std::string& name) { return ask(1, ClientDropBucket{name}).status; }
  void drop_and_create() {
    EXPECT_EQ(drop("b"), Status());
    create("b");
  }
  Status try_to_create(uint32_t number, const std::string& name) {
    return ask(number, ClientCreateBucket{{.name = name}}).status;
  }
  void drop_and_create_by_force() {
    EXPECT_EQ(drop("b"), Status());
    EXPECT_EQ(ask(1, ClientCreateBucket{.bucket = {.name = "b"}, .force = true}).status, Status());
  }
  Keys keys_in(uint32_t number, const std::string& bucket) {
    const ClientReply reply = ask(number, ClientScan{.bucket = bucket});
    if (!reply.status.ok()) return {reply.status.to_string()};
    Keys keys;
    for (const ScanEntry& entry : std::get<ScanPage>(reply.body).entries) keys.insert(entry.key);
    return keys;
  }

  void cut_links_of_n3() {
    for (const char* other : {"n1", "n2"}) {
      ring_.network().cut({"n3", other});
      ring_.network().cut({other, "n3"});
    }
  }
  void isolate_n3() {
    cut_links_of_n3();
    ring_.pass(std::chrono::seconds(10));
  }
  void start(uint32_t number) {
    ring_.node(number).start();
    ASSERT_TRUE(ring_.pass_until([&] { return ring_.knows(number, 3); }));
  }
  const Life& life(uint32_t number) { return *ring_.node(number).life(); }
  uint64_t records(uint32_t number) { return life(number).store().leaves().keys(); }
  double figure(uint32_t number, const std::string& name) {
    return get_body<Statistics>(ask(number, ClientStatistics{}).body).at(name);
  }

  // Waits for hints and erasures, and lets every node pull from the others. Then each must hold exactly the
  // bystander and these keys of bucket "b", with digests that fit.
  void expect_everywhere(const Keys& keys) {
    ring_.pass(std::chrono::seconds(15));
    for (const uint32_t number : {1, 2, 3}) {
      const ClientReply repaired = ask(number, ClientRepair{});
      ASSERT_EQ(repaired.status, Status());
      EXPECT_FALSE(get_body<RepairReport>(repaired.body).partial);
    }
    for (const uint32_t number : {1, 2, 3}) {
      SCOPED_TRACE(cat("n", number));
      EXPECT_EQ(keys_in(number, "b"), keys);
      EXPECT_EQ(keys_in(number, ""), Keys{"bystander"});
      EXPECT_EQ(records(number), keys.size() + 1);
      EXPECT_EQ(life(number).hints().total().hints, 0U);
      const ClientReply scrubbed = ask(number, ClientScrub{});
      ASSERT_EQ(scrubbed.status, Status());
      EXPECT_EQ(get_body<ScrubReport>(scrubbed.body).wrong_leaves, 0U);
    }
  }

  SmallRing ring_{3};
  std::deque<SimulatedClient> clients_;
};

TEST_F(DroppedBuckets, AreErasedEverywhereAndRefuseRequests) {
  fill(1, "old", 50, 3);

  ASSERT_EQ(drop("b"), Status());

  EXPECT_TRUE(ring_.pass_until([&] { return records(1) + records(2) + records(3) == 3; }));
  EXPECT_EQ(put(2, "b", "late", 1).code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(drop("b"), Status()) << "a drop can be repeated";
  EXPECT_EQ(figure(2, "bucket_drop.erased"), 50);
}

TEST_F(DroppedBuckets, StayEmptyWhenANodeReturnsWithWritesThatOnlyItHolds) {
  fill(1, "old", 20, 3);
  isolate_n3();
  fill(3, "only on n3 ", 5, 1);
  fill(1, "hinted for n3 ", 5, 2);
  ring_.pass(std::chrono::seconds(1));
  ASSERT_GT(life(3).hints().total().hints, 0U);
  ASSERT_GT(life(1).hints().total().hints + life(2).hints().total().hints, 0U);
  ring_.node(3).kill();

  drop_and_create_by_force();
  ASSERT_EQ(put(1, "b", "old7", 2), Status());
  EXPECT_TRUE(ring_.pass_until([&] {
    return life(1).hints().total().hints + life(2).hints().total().hints == 1;
  })) << "only the new put's hint stays, though n3 is still down";
  ring_.network().heal_all();
  start(3);

  expect_everywhere({"old7"});
  const ClientReply got = ask(3, ClientGet{.bucket = "b", .key = "old3", .r = 3});
  EXPECT_FALSE(std::get<GetResult>(got.body).found());
}

TEST_F(DroppedBuckets, DoNotTakeWritesFromANodeThatMissedTheDrop) {
  isolate_n3();
  drop_and_create_by_force();
  fill(3, "stale", 20, 1);

  ring_.network().heal_all();

  expect_everywhere({});
}

// The test follows a refusal as an operator would, so only a lost put makes it fail.
TEST_F(DroppedBuckets, LoseNoPutThatACutOffNodeAcknowledgesAfterTheNameIsReused) {
  isolate_n3();
  ASSERT_EQ(drop("b"), Status());
  if (!try_to_create(1, "b").ok()) {
    ring_.network().heal_all();
    ring_.pass(std::chrono::seconds(15));
    ASSERT_EQ(try_to_create(1, "b"), Status());
    isolate_n3();
  }

  ASSERT_EQ(put(3, "b", "acknowledged", 1), Status());
  ring_.network().heal_all();

  expect_everywhere({"acknowledged"});
}

TEST_F(DroppedBuckets, KeepTheirNameWhileAMemberMayNotKnowOfTheDrop) {
  isolate_n3();
  ASSERT_EQ(drop("b"), Status());

  for (const uint32_t number : {1, 2}) {
    const Status refusal = try_to_create(number, "b");
    EXPECT_EQ(refusal.code(), StatusCode::kForbidden);
    EXPECT_EQ(refusal.reason(), StatusReason::kDropUnconfirmed);
    EXPECT_TRUE(refusal.message().contains(": n3 may not know")) << refusal.message();
  }
  EXPECT_EQ(try_to_create(1, "another"), Status());
}

TEST_F(DroppedBuckets, KeepTheirNameBeforeAnybodyHasNoticedThatAMemberIsCutOff) {
  cut_links_of_n3();
  ASSERT_EQ(drop("b"), Status());

  const Status refusal = try_to_create(2, "b");

  EXPECT_TRUE(refusal.message().contains(": n3 may not know")) << refusal.to_string();
}

TEST_F(DroppedBuckets, FreeTheirNameAtEveryMemberAtOnceIfAllAreUp) {
  for (const uint32_t number : {1, 2, 3}) {
    ASSERT_EQ(drop("b"), Status());
    EXPECT_EQ(try_to_create(number, "b"), Status()) << "at n" << number;
  }
}

TEST_F(DroppedBuckets, FreeTheirNameWhenAFarMemberHasAnswered) {
  for (const char* other : {"n1", "n2"}) ring_.network().delay({other, "n3"}, std::chrono::milliseconds(300));
  ring_.pass(std::chrono::seconds(30));
  ASSERT_EQ(drop("b"), Status());

  EXPECT_EQ(try_to_create(2, "b"), Status());
}

TEST_F(DroppedBuckets, FreeTheirNameIfAMemberGoesDownAfterItHasReportedTheDrop) {
  ASSERT_EQ(drop("b"), Status());
  ring_.pass(std::chrono::seconds(5));
  ring_.node(3).kill();
  ring_.pass(std::chrono::seconds(10));

  EXPECT_EQ(try_to_create(2, "b"), Status());
}

TEST_F(DroppedBuckets, NeverShowAPutThatWasUnderWayDuringTheDrop) {
  SimulatedClient& writer = client_of(3);
  int answered = 0;
  int cut_short = 0;
  ring_.network().delay({"n3", "n1"}, std::chrono::milliseconds(150));
  ring_.network().delay({"n3", "n2"}, std::chrono::milliseconds(150));
  for (int i = 0; i < 10; ++i) {
    writer.submit(
        {ClientPut{.bucket = "b", .key = cat("racing", i), .change = PutValue{"v"}}, std::chrono::seconds(5)},
        [&](const ClientReply& reply) {
          ++answered;
          cut_short += reply.status.code() == StatusCode::kUnknownOutcome ? 1 : 0;
        });
  }
  writer.end_turn();
  ASSERT_TRUE(ring_.pass_until([&] { return records(3) == 11; }));

  drop_and_create();

  ASSERT_TRUE(ring_.pass_until([&] { return answered == 10; }));
  EXPECT_EQ(cut_short, 10);
  ring_.network().heal_all();
  expect_everywhere({});
}

TEST_F(DroppedBuckets, AreErasedToTheEndAfterAPowerCutAndNotWalkedAgain) {
  fill(1, "old", 200, 3);
  ASSERT_EQ(drop("b"), Status());
  ASSERT_TRUE(ring_.pass_until([&] { return records(2) < 150; }));
  ASSERT_GT(records(2), 1U);

  ring_.node(2).cut_power();
  start(2);
  create("b");

  expect_everywhere({});
  ring_.node(2).kill();
  ring_.node(2).start();
  ASSERT_TRUE(ring_.pass_until([&] { return ring_.node(2).life() != nullptr; }));
  Metrics metrics;
  life(2).convergence().add_to(metrics, {}, 0);
  EXPECT_EQ(metrics.statistics().at("bucket_drop.partitions_left"), 0);
}

TEST_F(DroppedBuckets, CanBeMadeAgainManyTimesWithTheLongestName) {
  const std::string name(64, 'x');
  for (int round = 0; round < 3; ++round) {
    create(name);
    ASSERT_EQ(put(2, name, cat("round", round), 3), Status());
    EXPECT_EQ(keys_in(3, name), Keys{cat("round", round)});
    ASSERT_EQ(drop(name), Status());
  }
  expect_everywhere({});
}

TEST_F(DroppedBuckets, AWrongNameLeavesTheRingAsItIs) {
  const std::string before = life(1).ring().encoded();
  EXPECT_EQ(drop("typo").code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(drop("").code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(life(1).ring().encoded(), before);
}

TEST_F(DroppedBuckets, AreHiddenFromTheRingThatClientsGet) {
  drop_and_create();
  ASSERT_EQ(life(1).ring().encoded()[0], 5);
  EXPECT_EQ(get_body<RoutingTable>(ask(1, ClientRouting{}).body).description[0], 1);
}

}  // namespace
}  // namespace ringkv::simulation
