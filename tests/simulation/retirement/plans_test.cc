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

TEST(RetiredValues, SurviveALeaveAmongOlderReleases) {
  RetiringRing ring({.members = 4, .features = RetiringRing::older_release()});
  ASSERT_TRUE(ring.closes_without_mark(ring.age(1)));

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

// A commit names the epoch of its draft, so a new epoch would refuse it.
TEST(DraftedPlan, DelaysTheFeatureUntilItIsCarriedOut) {
  RetiringRing ring({.members = 4});
  ring.put(1, "first", "v");  // The first write opens the ring, which takes an epoch.
  ASSERT_EQ(ring.draft(PlanWeight{"n2", 2}), Status());
  const uint64_t epoch = ring.ring_at(1).epoch();

  const Actor last = ring.age(1);
  EXPECT_TRUE(ring.closes_without_mark(last));
  ring.settle();

  EXPECT_FALSE(ring.has_feature(1));
  ASSERT_EQ(ring.commit(epoch), Status());
  EXPECT_TRUE(ring.retires(last));
  EXPECT_EQ(ring.lost_keys(1), Values());
}

TEST(DraftedPlan, CanBeCommittedAfterABatch) {
  RetiringRing ring({});
  ring.record_feature();
  ring.put(1, "first", "v");  // The first write opens the ring, which takes an epoch.
  ASSERT_EQ(ring.draft(PlanWeight{"n2", 2}), Status());
  const uint64_t epoch = ring.ring_at(1).epoch();

  ASSERT_TRUE(ring.retires(ring.age(1)));

  EXPECT_EQ(ring.commit(epoch), Status());
}

}  // namespace
}  // namespace ringkv::simulation
