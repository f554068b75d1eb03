#include "node/monitoring/partition_census.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>

#include "tests/replication/support/report_sites.h"

namespace ringkv {
namespace {

// Four members own 16 partitions in turn, so each lacks a copy of 4. The census is that of n1.
class PartitionCensusTest : public testing::Test {
 protected:
  using Pair = std::pair<uint32_t, uint32_t>;

  PartitionCensusTest() {
    ring_.buckets = {BucketDescription()};
    ring_.secret = std::string(32, 's');
    for (uint64_t number = 1; number <= 4; ++number) {
      const std::string name = "n" + std::to_string(number);
      ring_.members.push_back({.node = NodeId{number}, .disk = DiskId{number}, .name = name, .rack = name});
    }
    for (uint16_t partition = 0; partition < 16; ++partition) ring_.owners.push_back(partition % 4);
  }

  Pair unavailable_and_under_replicated() {
    const PartitionCensus::Counts counts = census_.count({Ring(ring_), view_, NodeId{1}, wholeness_});
    return {counts.unavailable, counts.under_replicated};
  }

  RingDescription ring_;
  ClusterView view_;
  Wholeness wholeness_{16};
  PartitionCensus census_;
};

TEST_F(PartitionCensusTest, FollowsTheView) {
  EXPECT_EQ(unavailable_and_under_replicated(), Pair(0, 0));
  view_.unreachable = {NodeId{2}};
  EXPECT_EQ(unavailable_and_under_replicated(), Pair(0, 12));
  view_.unreachable = {NodeId{2}, NodeId{3}};
  EXPECT_EQ(unavailable_and_under_replicated(), Pair(8, 16));
}

TEST_F(PartitionCensusTest, JudgesByTheStrictestBucketOfThePresentRing) {
  view_.unreachable = {NodeId{2}};
  EXPECT_EQ(unavailable_and_under_replicated(), Pair(0, 12));
  ring_.buckets.front().read_quorum = 3;
  EXPECT_EQ(unavailable_and_under_replicated(), Pair(12, 12));
}

TEST_F(PartitionCensusTest, JudgesEachBucketInItsScope) {
  ring_ = ring_with_site_sizes({{"eu", 3}, {"us", 3}});
  view_.unreachable = {NodeId{6}};
  EXPECT_EQ(unavailable_and_under_replicated(), Pair(0, 16));
  view_.unreachable = {NodeId{2}, NodeId{3}};
  EXPECT_EQ(unavailable_and_under_replicated(), Pair(16, 16));
  view_.unreachable = {NodeId{4}, NodeId{5}, NodeId{6}};
  EXPECT_EQ(unavailable_and_under_replicated(), Pair(16, 16));
  ring_.buckets.front().is_local = true;
  EXPECT_EQ(unavailable_and_under_replicated(), Pair(0, 16));
}

TEST_F(PartitionCensusTest, ACopyCountsOnlyOnceItIsRefilled) {
  view_.unreachable = {NodeId{2}};
  wholeness_.lose(0);
  EXPECT_EQ(unavailable_and_under_replicated(), Pair(1, 12));
  wholeness_.make_whole(0);
  EXPECT_EQ(unavailable_and_under_replicated(), Pair(0, 12));
}

}  // namespace
}  // namespace ringkv
