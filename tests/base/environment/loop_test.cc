#include "base/environment/loop.h"

#include <gtest/gtest.h>

#include <chrono>

namespace ringkv {
namespace {

// All times are milliseconds after the last tick.
Time after_tick(int time) { return Time(std::chrono::hours(1)) + std::chrono::milliseconds(time); }

TEST(NextTick, ComesAfterTenMillisecondsWhileWorkIsUnderWay) {
  EXPECT_EQ(next_tick_at(after_tick(0), Time::min(), after_tick(0)), after_tick(10));
}

TEST(NextTick, ComesAfterTheLongestRestIfNothingIsDue) {
  EXPECT_EQ(next_tick_at(after_tick(0), Time::max(), after_tick(0)), after_tick(100));
  EXPECT_EQ(next_tick_at(after_tick(0), Time::max(), after_tick(250)), after_tick(100));
}

TEST(NextTick, IsTheOneThatALoopWithoutRestsWouldHave) {
  EXPECT_EQ(next_tick_at(after_tick(0), after_tick(31), after_tick(0)), after_tick(40));
  EXPECT_EQ(next_tick_at(after_tick(0), after_tick(40), after_tick(0)), after_tick(40));
  EXPECT_EQ(next_tick_at(after_tick(0), Time::min(), after_tick(53)), after_tick(60));
}

}  // namespace
}  // namespace ringkv
