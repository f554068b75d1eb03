#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "node/cluster_health.h"
#include "tests/replication/support/report_sites.h"

namespace ringkv {
namespace {

class HealthWithSites : public testing::Test {
 protected:
  void make_sites(const std::vector<std::pair<std::string, uint32_t>>& sizes) {
    ring_ = ring_with_site_sizes(sizes);
    conditions_.assign(ring_.members.size(), {.report = TransferReport()});
  }
  void stop(const std::vector<size_t>& numbers) {
    for (const size_t number : numbers) conditions_.at(number - 1) = {.report = {}, .is_down = true};
  }
  ClusterHealth health(uint64_t asked = 1) const {
    return judge_health(Ring(ring_), NodeId{asked}, conditions_, {});
  }

  RingDescription ring_;
  std::vector<MemberCondition> conditions_;
};

TEST_F(HealthWithSites, ACutOffSiteServesOnlyItsLocalBuckets) {
  make_sites({{"eu", 3}, {"us", 2}});
  EXPECT_TRUE(health().warnings.empty());
  stop({1, 2, 3});
  EXPECT_FALSE(health(4).healthy);
  EXPECT_EQ(
      health(4).summary,
      "The cluster cannot serve reads or writes for any key in the global buckets because site eu (n1, n2 "
      "and n3) can't be reached; check the link to it, or see `kvctl ring force --help` if it is gone for "
      "good. Site us still serves its local buckets.");
  EXPECT_EQ(health(4).reasons.size(), 1U);
  ring_.buckets.front().is_local = true;
  EXPECT_TRUE(health(4).healthy);
}

TEST_F(HealthWithSites, TheLargerSiteServesEveryBucket) {
  make_sites({{"eu", 3}, {"us", 2}});
  stop({4, 5});
  EXPECT_TRUE(health().healthy);
  ASSERT_EQ(health().warnings.size(), 1U);
  EXPECT_TRUE(health().warnings[0].starts_with("site us (n4 and n5) can't be reached;"));
}

TEST_F(HealthWithSites, OwnersInAnotherSiteDoNotServeALocalBucket) {
  make_sites({{"eu", 3}, {"us", 4}});
  stop({2, 3});
  EXPECT_TRUE(
      health().summary.starts_with("The cluster cannot serve reads or writes for any key in the local "
                                   "buckets of site eu because n2 and n3 are down;"));
  EXPECT_TRUE(health(4).healthy);
  EXPECT_EQ(health(4).warnings.back(),
            "the cluster cannot serve reads or writes for any key in the local buckets of site eu");
  stop({4, 5, 6, 7});
  EXPECT_TRUE(health().summary.ends_with(
      "It also cannot serve reads or writes for any key in the local buckets of site eu."));
}

TEST_F(HealthWithSites, AllLinksBetweenTwoSitesAreOneLine) {
  make_sites({{"ap", 1}, {"eu", 3}, {"us", 3}});
  for (size_t member = 1; member <= 3; ++member) conditions_[member].report->cut_off_from = {5, 6, 7};
  EXPECT_EQ(health().warnings,
            std::vector<std::string>{"sites eu and us can't reach each other, although both "
                                     "are running; check the link between them"});
}

TEST_F(HealthWithSites, EqualVotersAndSharedHostsAreWarnings) {
  make_sites({{"eu", 3}, {"us", 3}});
  ring_.members[4].host = "n4";
  const ClusterHealth found = health();
  EXPECT_TRUE(found.healthy);
  ASSERT_EQ(found.warnings.size(), 2U);
  EXPECT_TRUE(found.warnings[0].starts_with("each key has its 3 copies in site us on only 2 hosts"));
  EXPECT_TRUE(found.warnings[1].starts_with("each of the sites eu and us has half of the voters"));
}

}  // namespace
}  // namespace ringkv
