// A member starts with other labels than the ring has, with and without --keep-labels.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {
namespace {

// The parameter says whether n3 also loses its disk.
class KeptLabels : public testing::TestWithParam<bool> {
 protected:
  KeptLabels() {
    ring_.found();
    EXPECT_TRUE(ring_.ask(client_, ClientPut{.key = "key", .change = PutValue{"v"}}).status.ok());
    ring_.pass(std::chrono::seconds(5));
  }

  // Returns why the start failed, or OK once n3 serves.
  Status restart_with(LabelsGiven labels) {
    SimulatedNode& node = ring_.node(3);
    node.kill();
    if (GetParam()) node.wipe();
    node.relabel(std::move(labels));
    ring_.pass(std::chrono::seconds(30));
    node.start();
    EXPECT_TRUE(ring_.pass_until([&] { return node.serving() || !node.start_failure().ok(); }));
    return node.start_failure();
  }

  const Member& member() { return *ring_.node(1).life()->ring().description().find_member("n3"); }

  std::vector<std::string> warnings() {
    const ClientReply reply = ring_.ask(client_, ClientStatus{.check_health = true});
    return get_body<ClusterStatus>(reply.body).health.value_or(ClusterHealth()).warnings;
  }

  SmallRing ring_{3};
  SimulatedClient client_{
      ring_.world(),
      ring_.network(),
      {.name = "c1", .nodes = {ring_.node(1).client_addresses().front()}, .route = false}};
};

TEST_P(KeptLabels, TheRingsLabelsStayAndAnotherMemberWarnsOfEach) {
  ASSERT_TRUE(restart_with({.rack = "z", .weight = 2.0, .host = "big", .keep = true}).ok());
  EXPECT_TRUE(ring_.pass_until([this] { return ring_.node(3).monitor().why_not_ready(true).empty(); }));
  EXPECT_EQ(ring_.node(3).member_state().keys, 1U);
  ring_.pass(std::chrono::seconds(20));

  EXPECT_EQ(member().rack, "c");
  EXPECT_EQ(member().weight, 1);
  EXPECT_EQ(member().host_name(), "n3");
  const std::vector<std::string> lines = warnings();
  ASSERT_EQ(lines.size(), 3U);
  EXPECT_NE(lines[0].find("`kvctl plan rack n3 z`"), std::string::npos) << lines[0];
  EXPECT_NE(lines[1].find("`kvctl plan host n3 big`"), std::string::npos) << lines[1];
  EXPECT_NE(lines[2].find("`kvctl plan weight n3 2`"), std::string::npos) << lines[2];
}

TEST_P(KeptLabels, AnotherRackIsRefusedWithoutTheFlag) {
  const Status status = restart_with({.rack = "z", .weight = {}});
  EXPECT_EQ(status.code(), StatusCode::kInvalidArgument);
  EXPECT_NE(status.message().find("rack z"), std::string::npos) << status.message();
}

TEST_P(KeptLabels, AnotherSiteIsRefusedDespiteTheFlag) {
  const Status status = restart_with({.rack = "c", .weight = {}, .site = "us", .keep = true});
  EXPECT_EQ(status.code(), StatusCode::kInvalidArgument);
  EXPECT_NE(status.message().find("--site us"), std::string::npos) << status.message();
}

INSTANTIATE_TEST_SUITE_P(Wiped, KeptLabels, testing::Bool());

}  // namespace
}  // namespace ringkv::simulation
