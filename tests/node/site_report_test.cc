#include "node/monitoring/site_report.h"

#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <vector>

#include "tests/replication/support/report_sites.h"

namespace ringkv {
namespace {

// The node asked is n1. The round trip to n4 is 40 ms, and that to n5 is 50 ms.
class SiteReportTest : public testing::Test {
 protected:
  SiteInfo site(size_t index, bool keeps_hints = true) const {
    const auto round_trip = [](NodeId node) -> std::optional<Duration> {
      return std::chrono::milliseconds(10 * node.value);
    };
    return site_infos(Ring(ring_), {NodeId{1}, members_, round_trip, keeps_hints}).at(index);
  }

  RingDescription ring_ = ring_with_site_sizes({{"us", 3}, {"eu", 2}});
  std::vector<MemberInfo> members_ = std::vector<MemberInfo>(5);
};

TEST_F(SiteReportTest, ASiteHasItsNearestRoundTripAndItsLongestLag) {
  members_[3].lag_seconds = 2;
  members_[4].lag_seconds = 7;
  EXPECT_EQ(site(0).name, "eu");
  EXPECT_EQ(site(0).state, "serving");
  EXPECT_EQ(site(0).replicas, 2U);
  EXPECT_EQ(site(0).round_trip_seconds, 0.04);
  EXPECT_EQ(site(0).lag_seconds, 7);
  EXPECT_TRUE(site(1).is_own);
  EXPECT_EQ(site(1).round_trip_seconds, std::nullopt);
  EXPECT_EQ(site(1).lag_seconds, 0);
  members_[3].state = "down";
  EXPECT_EQ(site(0).round_trip_seconds, 0.05);
  EXPECT_EQ(site(0).nodes_up, 1U);
  EXPECT_EQ(site(0).state, "degraded");
  EXPECT_EQ(site(1).state, "serving");
}

TEST_F(SiteReportTest, WithoutHintsAnUnreachableSiteLagsSinceItWasCutOff) {
  members_[3].state = members_[4].state = "down";
  members_[3].down_seconds = 90;
  members_[4].down_seconds = 30;
  EXPECT_EQ(site(0).state, "unreachable");
  EXPECT_EQ(site(0).lag_seconds, 0);
  EXPECT_EQ(site(0, false).lag_seconds, 30);
  ring_.members[3].lost = ring_.members[4].lost = true;
  EXPECT_EQ(site(0).state, "lost");
  EXPECT_EQ(site(0).lag_seconds, std::nullopt);
}

}  // namespace
}  // namespace ringkv
