// How kvctl's reports show sites and hosts.
#include <gtest/gtest.h>

#include "ringkv/json.h"
#include "tools/kvctl/text/plain_text.h"
#include "tools/kvctl/text/summary_text.h"

namespace ringkv::tools {
namespace {

MemberInfo member_at(const std::string& name, const std::string& site, const std::string& host) {
  return {
      .name = name, .rack = "a", .status = "normal", .state = "up", .share = 0.5, .site = site, .host = host};
}

std::vector<SiteInfo> eu_and_us() {
  return {{.name = "eu",
           .state = "serving",
           .is_own = true,
           .replicas = 3,
           .nodes = 4,
           .nodes_up = 4,
           .voters = 4,
           .lag_seconds = 0.0},
          {.name = "us",
           .state = "serving",
           .replicas = 2,
           .nodes = 3,
           .nodes_up = 2,
           .voters = 3,
           .round_trip_seconds = 0.15,
           .lag_seconds = 2.5}};
}

TEST(SitesText, ListsEachSite) {
  EXPECT_EQ(to_text(eu_and_us()),
            "SITE  STATE    NODES UP  VOTERS  COPIES  ROUND TRIP  LAG\n"
            "eu    serving  4 of 4    4       3       own site    0.0s\n"
            "us    serving  2 of 3    3       2       150.0ms     2.5s\n");
  EXPECT_NE(to_json(eu_and_us()).find(R"("round_trip_s":0.15,"lag_s":2.5)"), std::string::npos);
}

TEST(SitesText, AClusterWithoutLabelsLooksLikeOneOfAnOlderRelease) {
  const ClusterStatus older{.members = {member_at("n1", "", "")}};
  const ClusterStatus newer{.members = {member_at("n1", "default", "n1")}, .sites = {{.name = "default"}}};
  EXPECT_EQ(to_text(newer, true), to_text(older, true));
  EXPECT_EQ(summary_text(newer), summary_text(older));
}

TEST(SitesText, TheStatusShowsSitesAndHosts) {
  const ClusterStatus status{.members = {member_at("n1", "eu", "n1"), member_at("n2", "us", "big")},
                             .sites = eu_and_us()};
  const std::string text = to_text(status, false);
  EXPECT_NE(text.find("NAME  STATE  SITE  RACK  HOST  WEIGHT"), std::string::npos) << text;
  EXPECT_NE(text.find("n2    up     us    a     big   1"), std::string::npos) << text;
  EXPECT_TRUE(text.ends_with(to_text(status.sites))) << text;
  // Racks of the same name in two sites are different racks.
  EXPECT_NE(summary_text(status).find("\nus/a       1 of 1"), std::string::npos) << summary_text(status);
}

TEST(SitesText, TheRingListsAnOwnerInEachSite) {
  const RingInfo ring{.owners = {"n1", "n2"}, .sites = {{"eu", 3, {"n1", "n2"}}, {"us", 2, {"n5", "n4"}}}};
  EXPECT_TRUE(
      to_text(ring).ends_with("replicas by site: 3 in eu, 2 in us\n"
                              "PARTITION  eu  us\n"
                              "0          n1  n5\n"
                              "1          n2  n4\n"))
      << to_text(ring);
}

TEST(SitesText, APlanAndAForcedRingNameWhatConcernsSites) {
  const PlanReport plan{.stage = "planned", .bytes_between_sites = 3 << 20};
  EXPECT_NE(to_text(plan).find("3 MiB will travel between sites\n"), std::string::npos) << to_text(plan);
  const std::string forced = to_text(ForceReport{.lost_sites = {"us"}, .warnings = {"writes may be lost"}});
  EXPECT_NE(forced.find("sites without a remaining member: us\n"), std::string::npos) << forced;
  EXPECT_NE(forced.find("warning: writes may be lost\n"), std::string::npos) << forced;
}

}  // namespace
}  // namespace ringkv::tools
