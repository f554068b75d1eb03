#include "node/garbage_trigger.h"

#include <gtest/gtest.h>

#include <chrono>

namespace ringkv {
namespace {

GarbageTrigger::Live live_mebibytes(uint64_t count) { return {.keys = 0, .bytes = count << 20}; }
Time at_second(int64_t second) { return Time() + std::chrono::seconds(second); }

TEST(GarbageTrigger, IsDueOnceWhenDeletesHaveEnded) {
  GarbageTrigger trigger(live_mebibytes(200), 200 << 20);
  EXPECT_FALSE(trigger.is_due(live_mebibytes(100), at_second(1)));
  EXPECT_FALSE(trigger.is_due(live_mebibytes(0), at_second(15)));
  EXPECT_FALSE(trigger.is_due(live_mebibytes(0), at_second(34)));
  EXPECT_TRUE(trigger.is_due(live_mebibytes(0), at_second(35)));

  trigger.on_rewrite(live_mebibytes(0));

  EXPECT_FALSE(trigger.is_due(live_mebibytes(0), at_second(36)));
  EXPECT_FALSE(trigger.is_due(live_mebibytes(0), at_second(3600)));
}

TEST(GarbageTrigger, NeedsATenthOfTheDataToBeGone) {
  GarbageTrigger trigger(live_mebibytes(1000), 0);
  EXPECT_FALSE(trigger.is_due(live_mebibytes(901), at_second(0)));
  EXPECT_FALSE(trigger.is_due(live_mebibytes(901), at_second(3600)));
  EXPECT_FALSE(trigger.is_due(live_mebibytes(900), at_second(3601)));
  EXPECT_TRUE(trigger.is_due(live_mebibytes(900), at_second(3621)));
}

TEST(GarbageTrigger, IgnoresAFewMegabytes) {
  GarbageTrigger trigger(live_mebibytes(7), 0);
  EXPECT_FALSE(trigger.is_due(live_mebibytes(0), at_second(0)));
  EXPECT_FALSE(trigger.is_due(live_mebibytes(0), at_second(3600)));
}

TEST(GarbageTrigger, CountsTheOverheadOfSmallRecords) {
  GarbageTrigger trigger({.keys = 100'000, .bytes = 1'000'000}, 0);
  EXPECT_FALSE(trigger.is_due({}, at_second(0)));
  EXPECT_TRUE(trigger.is_due({}, at_second(20)));
}

TEST(GarbageTrigger, DoesNotWaitForTheEndOfASlowDecline) {
  GarbageTrigger trigger(live_mebibytes(1000), 0);
  int second = 0;
  while (second < 1000 && !trigger.is_due(live_mebibytes(1000 - second), at_second(second))) ++second;
  EXPECT_EQ(second, 100 + 120);
}

TEST(GarbageTrigger, LeavesASteadyTurnoverToTheEngineUntilItEnds) {
  GarbageTrigger trigger(live_mebibytes(100), 0);
  for (int second = 0; second <= 600; ++second)
    ASSERT_FALSE(trigger.is_due(live_mebibytes(second % 2 == 0 ? 100 : 105), at_second(second)));
  EXPECT_TRUE(trigger.is_due(live_mebibytes(100), at_second(620)));
}

TEST(GarbageTrigger, FindsGarbageOfAnEarlierProcessByTheSizeOfTheFiles) {
  GarbageTrigger healthy(live_mebibytes(100), 150 << 20);
  GarbageTrigger bloated(live_mebibytes(10), 150 << 20);
  EXPECT_FALSE(healthy.is_due(live_mebibytes(100), at_second(0)));
  EXPECT_FALSE(bloated.is_due(live_mebibytes(10), at_second(0)));
  EXPECT_FALSE(healthy.is_due(live_mebibytes(100), at_second(20)));
  EXPECT_TRUE(bloated.is_due(live_mebibytes(10), at_second(20)));
}

}  // namespace
}  // namespace ringkv
