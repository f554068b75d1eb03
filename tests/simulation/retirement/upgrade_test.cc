// A cluster that has aged without the feature retired-boots is upgraded node by node.
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <string>

#include "tests/simulation/retirement/retiring_ring.h"

namespace ringkv::simulation {
namespace {

class AgedCluster : public testing::Test {
 protected:
  void SetUp() override {
    closed_ = ring_.age(1, 2 * RetiringRing::kBootsDue);
    ASSERT_TRUE(ring_.closes_without_mark(closed_));
  }

  void upgrade(uint32_t number) {
    ring_.node(number).install(supported_features());
    ring_.restart(number);
  }
  void upgrade_all() {
    for (const uint32_t number : {1U, 2U, 3U}) upgrade(number);
    ASSERT_TRUE(ring_.retires(closed_));
  }
  size_t context_bytes_after_a_put(const std::string& key) {
    ring_.put(1, key, "new", 3);
    return ring_.get(2, key).context.bytes().size();
  }

  RetiringRing ring_{{.features = RetiringRing::older_release()}};
  Actor closed_;
};

TEST_F(AgedCluster, ClosesBootsAsBeforeWhileOneMemberRunsTheOlderRelease) {
  const uint64_t epoch = ring_.ring_at(1).epoch();
  for (const uint32_t number : {1U, 2U}) upgrade(number);

  EXPECT_TRUE(ring_.closes_without_mark(ring_.age(2)));
  ring_.settle();

  for (const uint32_t number : {1U, 2U, 3U}) {
    EXPECT_EQ(ring_.ring_at(number).epoch(), epoch);
    EXPECT_FALSE(ring_.has_feature(number));
    EXPECT_EQ(ring_.store_at(number).retired().size(), 0U);
  }
  EXPECT_EQ(ring_.lost_keys(3), Values());
}

TEST_F(AgedCluster, BecomesSmallAfterARollingUpgrade) {
  constexpr size_t kEntriesMax = 4;  // the mark, and one boot of each member
  constexpr size_t kBytesMax = 120;
  ASSERT_GT(context_bytes_after_a_put("busy"), 2 * kBytesMax);
  ASSERT_GT(ring_.node(2).figures().at("floors.entries"), 2 * kEntriesMax);

  ASSERT_NO_FATAL_FAILURE(upgrade_all());

  for (const uint32_t number : {1U, 2U, 3U}) {
    EXPECT_TRUE(ring_.has_feature(number));
    EXPECT_TRUE(ring_.store_at(number).floors().closed().empty());
    EXPECT_LE(ring_.node(number).figures().at("floors.entries"), kEntriesMax);
  }
  EXPECT_LE(context_bytes_after_a_put("busy"), kBytesMax);
  EXPECT_LE(context_bytes_after_a_put("fresh"), kBytesMax);
  EXPECT_EQ(ring_.lost_keys(3), Values());
}

TEST_F(AgedCluster, LetsAnOldContextReplaceExactlyWhatItsClientSaw) {
  const std::string old_context = ring_.get(1, "busy").context.bytes();
  const ClientPut sibling{.key = "busy", .change = PutValue{"unseen"}, .context = "", .w = 3};
  ASSERT_EQ(ring_.ask_at(1, sibling).status, Status());
  ASSERT_NO_FATAL_FAILURE(upgrade_all());

  const ClientPut put{.key = "busy", .change = PutValue{"new"}, .context = old_context};
  ASSERT_EQ(ring_.ask_at(2, put).status, Status());
  ring_.settle();

  EXPECT_EQ(ring_.get(3, "busy").values, (Values{"new", "unseen"}));
}

TEST_F(AgedCluster, RefusesTheOlderReleaseAfterTheFirstBatch) {
  ASSERT_NO_FATAL_FAILURE(upgrade_all());
  SimulatedNode& node = ring_.node(3);
  node.kill();
  node.install(RetiringRing::older_release());

  node.start();
  ring_.settle();

  EXPECT_FALSE(node.running());
  EXPECT_NE(node.start_failure().message().find(kRetiredBootsFeature), std::string::npos)
      << node.start_failure().to_string();
}

}  // namespace
}  // namespace ringkv::simulation
