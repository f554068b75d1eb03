#include "node/reclaim_trigger.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

bool is_due(ReclaimTrigger& trigger, uint64_t live_mebibytes, uint64_t free_mebibytes) {
  return trigger.is_due(
      {.live_bytes = live_mebibytes << 20, .free_bytes = free_mebibytes << 20, .reserve_bytes = 1000 << 20});
}

TEST(ReclaimTrigger, IsDueOnAFullDiskOnceForEachHundredthThatHasGone) {
  ReclaimTrigger trigger;
  EXPECT_FALSE(is_due(trigger, 1000, 2000));
  EXPECT_FALSE(is_due(trigger, 1000, 999));
  EXPECT_FALSE(is_due(trigger, 995, 999));
  EXPECT_FALSE(is_due(trigger, 990, 2000)) << "not while there is room";
  EXPECT_TRUE(is_due(trigger, 990, 999));
  EXPECT_FALSE(is_due(trigger, 990, 999));
  EXPECT_TRUE(is_due(trigger, 900, 999));
}

TEST(ReclaimTrigger, IsDueOnceAfterAStartOnAFullDisk) {
  ReclaimTrigger trigger;
  EXPECT_TRUE(is_due(trigger, 1000, 999));
  EXPECT_FALSE(is_due(trigger, 1000, 999));
}

TEST(ReclaimTrigger, WaitsForRoomForWhatStays) {
  ReclaimTrigger trigger;
  EXPECT_FALSE(is_due(trigger, 1000, 10));
  EXPECT_FALSE(is_due(trigger, 500, 10));
  EXPECT_TRUE(is_due(trigger, 5, 10));
}

TEST(ReclaimTrigger, IsDueJustBelowTheReserveOfASmallDisk) {
  EXPECT_TRUE(ReclaimTrigger().is_due(
      {.live_bytes = 800 << 20, .free_bytes = 100 << 20, .reserve_bytes = 128 << 20, .disk_bytes = 1 << 30}));
}

}  // namespace
}  // namespace ringkv
