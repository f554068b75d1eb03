// A cluster retires the boots that an earlier release has closed one by one.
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
    ring_.close_one_by_one();
  }

  size_t context_bytes_after_a_put(const std::string& key) {
    ring_.put(1, key, "new", 3);
    return ring_.get(2, key).context.bytes().size();
  }

  RetiringRing ring_{RetiringRing::Options()};
  Actor closed_;
};

TEST_F(AgedCluster, BecomesSmall) {
  constexpr size_t kEntriesMax = 4;  // the mark, and one boot of each member
  constexpr size_t kBytesMax = 120;
  ASSERT_GT(context_bytes_after_a_put("busy"), 2 * kBytesMax);
  ASSERT_GT(ring_.node(2).figures().at("floors.entries"), 2 * kEntriesMax);

  ASSERT_TRUE(ring_.retires(closed_));

  for (const uint32_t number : {1U, 2U, 3U}) {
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
  ASSERT_TRUE(ring_.retires(closed_));

  const ClientPut put{.key = "busy", .change = PutValue{"new"}, .context = old_context};
  ASSERT_EQ(ring_.ask_at(2, put).status, Status());
  ring_.settle();

  EXPECT_EQ(ring_.get(3, "busy").values, (Values{"new", "unseen"}));
}

}  // namespace
}  // namespace ringkv::simulation
