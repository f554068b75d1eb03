// A ring has the standard features from its founding, or gets them without waiting for every member.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>

#include "base/requests/atomic_codec.h"
#include "base/requests/update_codec.h"
#include "tests/simulation/retirement/retiring_ring.h"

namespace ringkv::simulation {
namespace {

class StandardFeatures : public testing::Test {
 protected:
  // The first write opens the ring, which takes an epoch.
  StandardFeatures() { ring_.put(1, "first", "v", 3); }

  const RingDescription& description() { return ring_.ring_at(1).description(); }
  Status ask(const ClientRequest::Body& request) { return ring_.ask_at(1, request).status; }
  Status increment() {
    return ask(ClientPut{.key = "counter",
                         .change = EncodedUpdate{encode_update({ringkv::Operation::increment()}, false)}});
  }
  // Afterwards n1 has not been greeted by n3 since its start.
  void lose_n3() {
    ring_.node(3).kill();
    ring_.restart(1);
    ring_.settle();
  }

  RetiringRing ring_{RetiringRing::Options()};
};

TEST_F(StandardFeatures, NeedNoChangeOfTheRingAtTheirFirstUse) {
  ASSERT_EQ(ask(ClientCreateBucket{{.name = "locks", .conflict = "consistent"}}), Status());
  lose_n3();
  const uint64_t epoch = description().epoch;

  EXPECT_EQ(increment(), Status());
  EXPECT_EQ(ask(*atomic_put({AtomicEntry::put("a", "1"), AtomicEntry::put("b", "2")}, "locks")), Status());
  const ClientReply watched = ring_.ask_at(1, ClientWatch{.key = "first"});
  EXPECT_EQ(ask(ClientWatch{"", "first", std::get<WatchResult>(watched.body).after, 500}), Status());

  EXPECT_GT(ring_.node(1).figures().at("watch.subscriptions"), 0);
  EXPECT_EQ(description().epoch, epoch);
}

TEST_F(StandardFeatures, LetEachChangeOfABucketBeOneEpochWhileAMemberIsDown) {
  lose_n3();
  const uint64_t epoch = description().epoch;

  EXPECT_EQ(ask(ClientCreateBucket{{.name = "all",
                                    .conflict = "consistent",
                                    .separator = "/",
                                    .max_bytes = 1 << 20,
                                    .indexes = {{"by-age", {"age"}}}}}),
            Status());
  EXPECT_EQ(ask(ClientDropBucket{"all"}), Status());
  EXPECT_EQ(ask(ClientRenameSite{"default", "eu"}), Status());

  EXPECT_EQ(description().epoch, epoch + 3);
  EXPECT_TRUE(description().features.contains(kConsistentBucketsFeature));
  EXPECT_TRUE(description().features.contains(kSitesFeature));
}

class RingOfAnEarlierRelease : public StandardFeatures {
 protected:
  // Returns the epoch of the ring that has no features.
  uint64_t remove_features() {
    RingDescription earlier = description();
    earlier.features.clear();
    ++earlier.epoch;
    ring_.node(1).impose_ring(earlier);
    EXPECT_FALSE(description().has_standard_features());
    return earlier.epoch;
  }
  bool all_get_the_features() {
    return ring_.pass_until_all([this](uint32_t number) {
      return ring_.ring_at(number).description().features == standard_features();
    });
  }
};

TEST_F(RingOfAnEarlierRelease, GetsTheFeaturesInOneEpochWhileAMemberIsDown) {
  lose_n3();
  const uint64_t epoch = remove_features();

  EXPECT_TRUE(all_get_the_features());

  ring_.settle();
  EXPECT_EQ(description().epoch, epoch + 1);
}

TEST_F(RingOfAnEarlierRelease, KeepsItsDraftedPlan) {
  ASSERT_EQ(ring_.draft(PlanWeight{"n2", 2}), Status());
  const uint64_t epoch = remove_features();

  EXPECT_TRUE(all_get_the_features());

  EXPECT_EQ(ring_.commit(epoch + 1), Status());
}

// The update comes before the members propose the features by themselves.
TEST_F(RingOfAnEarlierRelease, TakesAnUpdateOnlyWithTheFeatures) {
  remove_features();

  EXPECT_EQ(increment(), Status());

  EXPECT_TRUE(description().has_standard_features());
}

TEST_F(RingOfAnEarlierRelease, TakesOnlyPlainWritesWithoutAMajority) {
  ring_.node(2).kill();
  lose_n3();
  remove_features();

  EXPECT_EQ(ask(ClientPut{.key = "plain", .change = PutValue{"v"}, .w = 1}), Status());
  const Status refused = increment();

  EXPECT_EQ(refused.code(), StatusCode::kUnavailable);
  EXPECT_NE(refused.message().find("must first record the cluster's upgrade"), std::string::npos)
      << refused.message();
  ring_.start(2);
  EXPECT_EQ(increment(), Status());
}

}  // namespace
}  // namespace ringkv::simulation
