#include "replication/atomic/slot_pool.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "tests/replication/support/ring_samples.h"

namespace ringkv {
namespace {

constexpr NodeId kSelf{1};
constexpr NodeId kAway{11};

// Takes this many slots at once, gives them back, and returns how many of them have this owner.
int slots_owned(SlotPool& pool, const RingView& view, int slots, NodeId owner = kAway) {
  std::vector<AtomicAttempt> taken;
  for (int i = 0; i < slots; ++i) taken.push_back(pool.take().value_or(AtomicAttempt()));
  int count = 0;
  for (const AtomicAttempt& attempt : taken) {
    EXPECT_NE(attempt.number, 0U);
    const std::vector<NodeId> owners = view.owners_of(view.place(kSlotBucket, attempt.slot_key()).partition);
    count += static_cast<int>(std::count(owners.begin(), owners.end(), owner));
    pool.give_back(attempt);
  }
  return count;
}

TEST(SlotPool, AvoidsSlotsWithAnUnreachableOwner) {
  const Ring ring(ring_of({"n3", "n4", "n5", "n6"}));
  RingView view(kSelf, ring, &token_of);
  SlotPool pool(view, Boot{7});
  ASSERT_GT(slots_owned(pool, view, 20), 0);

  view.set_view({.unreachable = {kAway}});

  EXPECT_EQ(slots_owned(pool, view, 20), 0);
  const size_t size = pool.size();
  EXPECT_EQ(slots_owned(pool, view, 20), 0);
  EXPECT_EQ(pool.size(), size);
}

Ring ring_in_one_rack() {
  RingDescription ring = ring_of({"n3", "n4", "n5", "n6"});
  for (Member& member : ring.members) member.rack = "a";
  return Ring(ring);
}

TEST(SlotPool, LeavesItsOwnSlotsOnceTheClusterHasGrown) {
  const Ring small(ring_of({"n3", "n4"}));
  const Ring large = ring_in_one_rack();
  RingView view(kSelf, small, &token_of);
  SlotPool pool(view, Boot{7});
  ASSERT_EQ(slots_owned(pool, view, 20, kSelf), 20);

  view.set_ring(large);

  EXPECT_EQ(slots_owned(pool, view, 20, kSelf), 0);
}

TEST(SlotPool, OwnsItsSlotsIfTheOthersAreFar) {
  const Ring ring = ring_in_one_rack();
  RingView view(kSelf, ring, &token_of);
  ClusterView far;
  for (uint64_t node = 11; node <= 14; ++node) far.round_trips[NodeId{node}] = Duration(50'000);
  view.set_view(far);
  SlotPool pool(view, Boot{7});

  for (int i = 0; i < 5; ++i) EXPECT_EQ(slots_owned(pool, view, 20, kSelf), 20);
  EXPECT_EQ(pool.size(), 20U);
}

TEST(SlotPool, KeepsItsSlotsIfAllHaveTheUnreachableOwner) {
  const Ring ring(ring_of({"n3", "n4"}));
  RingView view(kSelf, ring, &token_of);
  SlotPool pool(view, Boot{7});
  ASSERT_EQ(slots_owned(pool, view, 5), 5);

  view.set_view({.unreachable = {kAway}});

  EXPECT_EQ(slots_owned(pool, view, 5), 5);
  EXPECT_EQ(pool.size(), 5U);
}

}  // namespace
}  // namespace ringkv
