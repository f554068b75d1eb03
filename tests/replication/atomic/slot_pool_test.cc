#include "replication/atomic/slot_pool.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "tests/replication/support/ring_samples.h"

namespace ringkv {
namespace {

constexpr NodeId kSelf{1};
constexpr NodeId kAway{11};

// Takes this many slots at once, gives them back, and returns how many of them have kAway as an owner.
int slots_on_away_node(SlotPool& pool, const RingView& view, int slots) {
  std::vector<AtomicAttempt> taken;
  for (int i = 0; i < slots; ++i) taken.push_back(pool.take().value_or(AtomicAttempt()));
  int count = 0;
  for (const AtomicAttempt& attempt : taken) {
    EXPECT_NE(attempt.number, 0U);
    const std::vector<NodeId> owners = view.owners_of(view.place(kSlotBucket, attempt.slot_key()).partition);
    count += static_cast<int>(std::count(owners.begin(), owners.end(), kAway));
    pool.give_back(attempt);
  }
  return count;
}

TEST(SlotPool, AvoidsSlotsWithAnUnreachableOwner) {
  const Ring ring(ring_of({"n3", "n4", "n5", "n6"}));
  RingView view(kSelf, ring, &token_of);
  SlotPool pool(view, Boot{7});
  ASSERT_GT(slots_on_away_node(pool, view, 20), 0);

  view.set_view({.unreachable = {kAway}});

  EXPECT_EQ(slots_on_away_node(pool, view, 20), 0);
  const size_t size = pool.size();
  EXPECT_EQ(slots_on_away_node(pool, view, 20), 0);
  EXPECT_EQ(pool.size(), size);
}

TEST(SlotPool, KeepsItsSlotsIfAllHaveTheUnreachableOwner) {
  const Ring ring(ring_of({"n3", "n4"}));
  RingView view(kSelf, ring, &token_of);
  SlotPool pool(view, Boot{7});
  ASSERT_EQ(slots_on_away_node(pool, view, 5), 5);

  view.set_view({.unreachable = {kAway}});

  EXPECT_EQ(slots_on_away_node(pool, view, 5), 5);
  EXPECT_EQ(pool.size(), 5U);
}

}  // namespace
}  // namespace ringkv
