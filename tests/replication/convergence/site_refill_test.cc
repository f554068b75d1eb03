#include "replication/convergence/site_refill.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "base/ring/sites.h"
#include "tests/replication/support/round_fixture.h"

namespace ringkv {
namespace {

// n1 is in one site, and n2 to n4 are in another. All of them own every partition.
RingDescription one_and_three() {
  RingDescription description = RoundFixture::description(4, 1);
  OwnerTable second(description.owners.size());
  for (size_t i = 0; i < second.size(); ++i) second[i] = static_cast<uint16_t>(1 + i % 3);
  std::fill(description.owners.begin(), description.owners.end(), 0);
  for (size_t i = 1; i < description.members.size(); ++i) description.members[i].site = "us";
  description.other_sites = {{.number = kFirstSite + 1, .replicas = 3, .owners = second}};
  description.features.insert(kSitesFeature);
  return description;
}

// The node under test is the second of its site's owners of partition 0.
class SiteRefillTest : public testing::Test {
 protected:
  SiteRefillTest() { wholeness_.lose(0); }

  RoundDigests lacking(uint64_t progress = 0) const {
    return {.epoch = ring_.epoch(), .incomplete = {0}, .fill_progress = progress};
  }
  void hear_that_both_lack() {
    refill_.on_report(first_, lacking());
    refill_.on_report(third_, lacking());
  }
  // Returns the number of polls after which the node stops waiting, or `most`.
  uint32_t polls_waited(uint32_t most) {
    uint32_t polls = 0;
    for (; polls < most && refill_.must_wait(0, true); ++polls) refill_.poll();
    return polls;
  }

  const Ring ring_{one_and_three()};
  const std::vector<NodeId> owners_ = RingView(NodeId{1}, ring_, &token_of).owners_of(0, kFirstSite + 1);
  const NodeId first_ = owners_.at(0);
  const NodeId third_ = owners_.at(2);
  RingView view_{owners_.at(1), ring_, &token_of};
  Wholeness wholeness_{kTestPartitions};
  SiteRefill refill_{view_, wholeness_};
};

TEST_F(SiteRefillTest, ACompletePartitionNeverWaits) {
  EXPECT_FALSE(refill_.must_wait(1, true));
  EXPECT_TRUE(refill_.poll().empty());
}

TEST_F(SiteRefillTest, AsksItsNeighboursAndThenWaitsOnlyForTheFirstOwner) {
  EXPECT_TRUE(refill_.must_wait(0, false));
  EXPECT_EQ(refill_.poll().size(), 2U);
  hear_that_both_lack();
  EXPECT_FALSE(refill_.must_wait(0, false));
  EXPECT_TRUE(refill_.must_wait(0, true));
  EXPECT_EQ(refill_.poll(), std::vector<NodeId>{first_});
  EXPECT_TRUE(refill_.to_pull_from(first_).empty());
}

TEST_F(SiteRefillTest, PullsFromANeighbourWithTheDataAndThenGoesOn) {
  hear_that_both_lack();
  refill_.on_report(first_, {.epoch = ring_.epoch(), .incomplete = {0}, .filled = {0}});
  EXPECT_EQ(refill_.to_pull_from(first_), std::vector<Partition>{0});
  EXPECT_TRUE(refill_.must_wait(0, false));
  refill_.on_round(0);
  EXPECT_FALSE(refill_.must_wait(0, true));
  RoundDigests own = lacking();
  refill_.report(own);
  EXPECT_TRUE(partitions_without_data(own).empty());
  EXPECT_EQ(own.fill_progress, 1U);
}

TEST_F(SiteRefillTest, IgnoresAReportOfAnotherEpoch) {
  refill_.on_report(first_, {.epoch = ring_.epoch() + 1});
  EXPECT_TRUE(refill_.to_pull_from(first_).empty());
}

TEST_F(SiteRefillTest, TakesThePlaceOfAnUnreachableFirstOwner) {
  hear_that_both_lack();
  view_.set_view({.unreachable = {first_}});
  EXPECT_FALSE(refill_.must_wait(0, true));
}

TEST_F(SiteRefillTest, WaitsForTheFirstOwnerOnlyWhileItMakesProgress) {
  hear_that_both_lack();
  EXPECT_EQ(polls_waited(100), 100U);
  refill_.on_report(first_, lacking(1));
  EXPECT_EQ(polls_waited(1000), SiteRefill::kQuietPollsMax);
}

TEST_F(SiteRefillTest, ARestartIsNoProgress) {
  hear_that_both_lack();
  EXPECT_EQ(polls_waited(100), 100U);
  refill_.on_boot(first_);
  refill_.on_report(first_, lacking());
  EXPECT_EQ(polls_waited(1000), SiteRefill::kQuietPollsMax - 100);
}

}  // namespace
}  // namespace ringkv
