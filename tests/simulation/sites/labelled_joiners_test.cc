// Nodes that ask to join with a site or a host.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>

#include "tests/simulation/support/site_ring.h"

namespace ringkv::simulation {
namespace {

// Only n3 has a label.
class LabelledJoiner : public testing::Test {
 protected:
  void start_unlabelled_nodes() {
    for (const uint32_t number : {1U, 2U}) ring_.node(number).start();
    ASSERT_TRUE(ring_.pass_until([this] { return ring_.knows(1, 2) && ring_.knows(2, 2); }));
  }
  const RingDescription& description() { return ring_.node(1).life()->ring().description(); }

  SmallRing ring_{3, nullptr, [](SimulatedNode::Settings& settings) {
                    if (settings.name == "n3") settings.host = "big";
                  }};
};

TEST_F(LabelledJoiner, MakesTheRingRecordTheFeature) {
  start_unlabelled_nodes();
  EXPECT_FALSE(description().features.contains(kSitesFeature));
  ring_.node(3).start();
  ASSERT_TRUE(ring_.pass_until([this] { return ring_.knows(1, 3); }));
  EXPECT_TRUE(description().features.contains(kSitesFeature));
  EXPECT_EQ(description().find_member("n3")->host, "big");
}

TEST(NodeOfAnotherSite, CountsAsFarUntilItIsMeasured) {
  SiteRing ring({{"eu", 2, 2}, {"us", 1, 1}});
  ring.node(1).kill();
  ring.node(1).start();
  ASSERT_TRUE(ring.pass_until([&] { return ring.node(1).serving(); }));
  const RingView& view = ring.node(1).life()->ring_view();
  EXPECT_EQ(view.round_trip(ring.node(3).node()), std::chrono::milliseconds(300));
  EXPECT_EQ(view.round_trip(ring.node(2).node()), Duration::zero());
  ring.pass(std::chrono::seconds(20));
  EXPECT_GE(view.round_trip(ring.node(3).node()), SiteRing::kRoundTrip);
  EXPECT_LE(view.round_trip(ring.node(3).node()), SiteRing::kRoundTrip + std::chrono::milliseconds(10));
}

}  // namespace
}  // namespace ringkv::simulation
