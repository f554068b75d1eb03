// Retired and closed boots in a ring that changes.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>

#include "tests/simulation/retirement/retiring_ring.h"

namespace ringkv::simulation {
namespace {

// The other members gain partitions whose values were all written by ended boots.
void let_n4_leave(RetiringRing& ring) {
  ASSERT_EQ(ring.carry_out(PlanLeave{"n4"}), Status());
  ASSERT_TRUE(ring.pass_until([&ring] { return !ring.node(4).running(); }, std::chrono::minutes(3)));
  ASSERT_TRUE(ring.comes_to_rest(3));
  ring.settle();
}

TEST(RetiredValues, SurviveALeave) {
  RetiringRing ring({.members = 4});
  ASSERT_TRUE(ring.retires(ring.age(1)));

  ASSERT_NO_FATAL_FAILURE(let_n4_leave(ring));

  EXPECT_EQ(ring.lost_keys(2), Values());
}

TEST(ValuesOfClosedBoots, SurviveALeave) {
  RetiringRing ring({.members = 4});
  ring.age(1);
  ring.close_one_by_one();

  ASSERT_NO_FATAL_FAILURE(let_n4_leave(ring));

  EXPECT_EQ(ring.lost_keys(2), Values());
}

TEST(RetiredValues, ReachAJoinerWithTheListAndSurviveTheNextBatch) {
  RetiringRing ring({.members = 3, .spares = 1});
  const Actor retired = ring.age(1);
  ASSERT_TRUE(ring.retires(retired));

  ring.node(4).start();
  ASSERT_TRUE(ring.comes_to_rest(4));

  EXPECT_TRUE(ring.lists(4, retired));
  EXPECT_TRUE(ring.retires(retired));
  EXPECT_EQ(ring.lost_keys(4), Values());
  EXPECT_TRUE(ring.retires(ring.age(4)));
  ring.settle();
  EXPECT_EQ(ring.lost_keys(1), Values());
}

TEST(DraftedPlan, CanBeCommittedAfterABatch) {
  RetiringRing ring({});
  ring.put(1, "first", "v");  // The first write opens the ring, which takes an epoch.
  ASSERT_EQ(ring.draft(PlanWeight{"n2", 2}), Status());
  const uint64_t epoch = ring.ring_at(1).epoch();

  ASSERT_TRUE(ring.retires(ring.age(1)));

  EXPECT_EQ(ring.commit(epoch), Status());
}

}  // namespace
}  // namespace ringkv::simulation
