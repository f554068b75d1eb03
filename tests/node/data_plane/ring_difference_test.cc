#include "node/data_plane/ring_difference.h"

#include <gtest/gtest.h>

#include <string>

#include "tests/replication/support/report_sites.h"

namespace ringkv {
namespace {

class RingDifferenceTest : public testing::Test {
 protected:
  RingDifferenceTest() {
    ring_.buckets = {BucketDescription()};
    add_member(1);
    ring_.owners = {0};
    logged_ = ring_;
  }

  void add_member(uint64_t id, MemberStatus status = MemberStatus::kNormal) {
    ring_.members.push_back({.node = NodeId{id},
                             .disk = DiskId{id},
                             .name = std::string("n").append(std::to_string(id)),
                             .rack = "a",
                             .status = status});
  }
  // Since the last call.
  std::string difference() {
    std::string text = ring_difference(logged_, ring_);
    logged_ = ring_;
    return text;
  }

  RingDescription ring_;
  RingDescription logged_;
};

TEST_F(RingDifferenceTest, NamesSitesAndHosts) {
  logged_ = ring_with_site_sizes({{"eu", 1}});
  ring_ = ring_with_site_sizes({{"eu", 1}, {"us", 1}});
  EXPECT_EQ(difference(), "n2 is a full member, site us added");
  ring_.members[1].site = "west";
  ring_.members[1].host = "h";
  ring_.other_sites[0].replicas = 2;
  EXPECT_EQ(difference(), "n2 moved to host h, site us renamed to west, replicas set to 2 in site west");
  ring_ = ring_with_site_sizes({{"eu", 1}});
  EXPECT_EQ(difference(), "n2 removed, site west removed");
}

TEST_F(RingDifferenceTest, NamesBuckets) {
  ring_.buckets.push_back({.name = "carts"});
  EXPECT_EQ(difference(), "bucket 'carts' created");
  ring_.buckets.front().ttl_ms = 1000;
  EXPECT_EQ(difference(), "default bucket changed");
  ring_.buckets.back().generation = 7;
  EXPECT_EQ(difference(), "bucket 'carts' dropped, bucket 'carts' created");
}

TEST_F(RingDifferenceTest, FollowsAJoinThroughItsStages) {
  add_member(2, MemberStatus::kJoining);
  ring_.change = RingChange();
  EXPECT_EQ(difference(), "n2 is joining, data transfer started");
  ring_.change->switched = true;
  EXPECT_EQ(difference(), "the new owners serve reads");
  ring_.change.reset();
  ring_.members.back().status = MemberStatus::kNormal;
  EXPECT_EQ(difference(), "n2 is a full member, ring change ended");
  ring_.members.pop_back();
  EXPECT_EQ(difference(), "n2 removed");
}

TEST_F(RingDifferenceTest, CutsALongList) {
  for (uint64_t id = 2; id < 12; ++id) add_member(id);
  EXPECT_TRUE(difference().ends_with("n9 is a full member and 2 more changes"));
}

}  // namespace
}  // namespace ringkv
