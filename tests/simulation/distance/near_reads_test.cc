// Gets with r below a majority, and the reads beside them that must keep their guarantees.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "base/requests/update_codec.h"
#include "tests/simulation/distance/distant_ring.h"
#include "tests/simulation/support/resp_caller.h"

namespace ringkv::simulation {
namespace {

using std::chrono::milliseconds;
using Values = std::vector<std::string>;

constexpr Duration kFar = milliseconds(150);
constexpr Duration kAtOnce = milliseconds(5);

TEST(NearReads, AnswerFromTheOwnCopyAndAreUnconfirmed) {
  DistantRing ring(3);
  for (const char* bucket : {"", "fast"})
    ring.ask_at(1, ClientPut{.bucket = bucket, .key = "k", .change = PutValue{"v"}, .w = 3});
  ring.set_all_round_trips(kFar);
  ring.settle();

  for (uint32_t node = 1; node <= 3; ++node) {
    for (const ClientGet& get : {ClientGet{.key = "k", .r = 1}, ClientGet{.bucket = "fast", .key = "k"}}) {
      const DistantRing::Timed got = ring.ask_at(node, get);
      EXPECT_LE(got.took, kAtOnce);
      EXPECT_EQ(got.result().values, Values{"v"});
      EXPECT_TRUE(got.result().unconfirmed);
    }
    const DistantRing::Timed exists = ring.ask_at(node, ClientGet{.key = "k", .r = 1, .values = false});
    EXPECT_LE(exists.took, kAtOnce);
    EXPECT_TRUE(std::get<ExistsAnswer>(exists.reply.body).found);
  }
  ring.settle();
  EXPECT_EQ(ring.sum_of("get.unconfirmed"), 0);
  EXPECT_EQ(ring.sum_of("get.read_repairs"), 0);
}

TEST(NearReads, AskTheNearestOwner) {
  DistantRing ring(4);
  ring.ask_at(1, ClientPut{.key = "k", .change = PutValue{"v"}, .w = 3});
  const std::vector<uint32_t> owners = ring.owners_of("", "k");
  const uint32_t outsider = 1 + 2 + 3 + 4 - owners.at(0) - owners.at(1) - owners.at(2);

  for (const uint32_t nearest : owners) {
    ring.set_all_round_trips(kFar);
    ring.set_round_trip(outsider, nearest, milliseconds(40));
    ring.settle();
    const DistantRing::Timed got = ring.ask_at(outsider, ClientGet{.key = "k", .r = 1});
    EXPECT_LE(got.took, milliseconds(40) + kAtOnce) << nearest;
    EXPECT_EQ(got.result().values, Values{"v"});
  }
}

TEST(NearReads, RepairAfterTheAnswer) {
  DistantRing ring(3, &DistantRing::keep_no_hints);
  ring.set_all_round_trips(kFar);
  ring.settle();
  ring.put_alone(1, "fast", "k");

  EXPECT_FALSE(ring.ask_at(2, ClientGet{.bucket = "fast", .key = "k"}).result().found());
  ring.pass(4 * kFar);

  EXPECT_TRUE(ring.holds(2, "fast", "k"));
  EXPECT_TRUE(ring.holds(3, "fast", "k"));
}

TEST(NearReads, WaitForTheOtherOwnersIfTheyMustSeeAWriteOfTheirProcess) {
  DistantRing ring(3, &DistantRing::keep_no_hints);
  ring.put_alone(1, "fast", "k");

  Values values;
  ring.node(2).submit(ClientGet{.bucket = "fast", .key = "k", .wants_confirmation = true}, "a get",
                      [&](const ClientReply& reply) { values = std::get<GetResult>(reply.body).values; });
  ring.settle();

  EXPECT_EQ(values, Values{"v"});
}

TEST(NearReads, AreAnsweredByTheHedgeOfTheirClient) {
  DistantRing ring(3);
  SimulatedClient client(ring.world(), ring.network(),
                         {"routes", ring.node(1).client_addresses(), true, 1, 9});
  for (const ClientGet& get : {ClientGet{.key = "k", .r = 1}, ClientGet{.bucket = "fast", .key = "k"}}) {
    for (int i = 0; i < 50; ++i) ring.ask_with(client, ClientGet{.key = cat("other", i)});
    ring.node(ring.owners_of(get.bucket, "k").front()).freeze(milliseconds(400));

    const DistantRing::Timed got = ring.ask_with(client, get);

    EXPECT_LE(got.took, milliseconds(50));
    EXPECT_TRUE(got.result().unconfirmed);
    ring.settle();
  }
}

TEST(QuorumReads, InABucketThatReadsFromOneRepairBeforeTheyAnswer) {
  DistantRing ring(3, &DistantRing::keep_no_hints);
  ring.set_all_round_trips(milliseconds(300));
  ring.settle();
  ring.put_alone(1, "fast", "k");

  const DistantRing::Timed got = ring.ask_at(1, ClientGet{.bucket = "fast", .key = "k", .r = 2});
  ring.node(1).kill();

  EXPECT_EQ(got.result().values, Values{"v"});
  EXPECT_FALSE(got.result().unconfirmed);
  EXPECT_TRUE(ring.holds(2, "fast", "k") || ring.holds(3, "fast", "k"));
}

TEST(QuorumReads, DoNotWaitForAFarOwnerBecauseABucketReadsFromOne) {
  DistantRing ring(3);
  ring.set_round_trip(1, 3, kFar);
  ring.set_round_trip(2, 3, kFar);
  ring.settle();

  for (const char* bucket : {"", "fast"}) {
    for (int i = 0; i < 10; ++i) {
      ring.ask_at(1, ClientPut{.bucket = bucket, .key = cat("k", i), .change = PutValue{"v"}, .w = 3});
      const DistantRing::Timed got = ring.ask_at(1, ClientGet{.bucket = bucket, .key = cat("k", i), .r = 2});
      EXPECT_LE(got.took, kAtOnce);
      EXPECT_FALSE(got.result().unconfirmed);
    }
  }
}

TEST(QuorumReads, OfARenameInABucketThatReadsFromOneHearEveryOwner) {
  DistantRing ring(3, &DistantRing::keep_no_hints);
  ring.put_alone(1, "fast", "k");
  RespCaller caller(ring, 2);

  EXPECT_EQ(caller.call({"SELECT fast", "RENAME k other"}), (RespCaller::Lines{"+OK", "+OK"}));

  EXPECT_EQ(ring.ask_at(1, ClientGet{.bucket = "fast", .key = "other", .r = 3}).result().values, Values{"v"});
}

TEST(QuorumReads, OfAnUpdateInABucketThatReadsFromOneHearEveryOwner) {
  DistantRing ring(3, &DistantRing::keep_no_hints);
  ringkv::Operation claim = ringkv::Operation::set("mine");
  claim.if_absent = true;
  const EncodedUpdate update{encode_update(std::vector{claim}, false)};
  ring.ask_at(1, ClientPut{.key = "first update", .change = update});
  const std::vector<uint32_t> owners = ring.owners_of("fast", "k");
  ring.put_alone(owners.back(), "fast", "k");

  const DistantRing::Timed claimed =
      ring.ask_at(owners.front(), ClientPut{.bucket = "fast", .key = "k", .change = update});

  EXPECT_EQ(decode_outcome(claimed.reply.outcome)->results.at(0).number, 0);
  EXPECT_EQ(ring.ask_at(1, ClientGet{.bucket = "fast", .key = "k", .r = 3}).result().values, Values{"v"});
}

}  // namespace
}  // namespace ringkv::simulation
