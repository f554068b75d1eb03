#include "ports/door_ticker.h"

#include <gtest/gtest.h>

#include <chrono>

namespace ringkv {
namespace {

constexpr Time kTickerStart{std::chrono::hours(1)};

TEST(DoorTicker, GivesOneTickAfterEachPause) {
  DoorTicker ticker(std::chrono::seconds(1));
  EXPECT_TRUE(ticker.take_due(kTickerStart));
  EXPECT_FALSE(ticker.take_due(kTickerStart + std::chrono::milliseconds(999)));
  EXPECT_TRUE(ticker.take_due(kTickerStart + std::chrono::seconds(1)));
}

TEST(DoorTicker, ReportsALongGapAsAStall) {
  DoorTicker ticker(std::chrono::seconds(1));
  const auto stall_at = [&](int second) {
    const DoorTick none{.stalled = Duration::max()};
    return ticker.take_due(kTickerStart + std::chrono::seconds(second)).value_or(none).stalled;
  };
  EXPECT_EQ(stall_at(0), Duration());
  EXPECT_EQ(stall_at(3), Duration());
  EXPECT_EQ(stall_at(7), std::chrono::seconds(4));
  EXPECT_EQ(stall_at(8), Duration());
}

}  // namespace
}  // namespace ringkv
