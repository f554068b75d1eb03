#include "base/input_waits.h"

#include <gtest/gtest.h>

#include <chrono>

namespace ringkv {
namespace {

constexpr Duration kLongStall = std::chrono::seconds(10);
constexpr Duration kShortWait = std::chrono::seconds(1);

TEST(InputWaits, CountsTheWholeStallForAllButTheLastByte) {
  InputWaits waits;
  waits.on_read(5);
  waits.keep_last(0);

  waits.on_stall({kLongStall, 100, kShortWait});
  waits.on_read(130);

  EXPECT_EQ(waits.wait_of(31), kLongStall);
  EXPECT_EQ(waits.wait_of(30), kShortWait);
  EXPECT_EQ(waits.wait_of(29), Duration()) << "it came after the stall";
}

TEST(InputWaits, DoesNotCountAStallForBytesThatWereReadBeforeIt) {
  InputWaits waits;
  waits.on_stall({kShortWait, 10, kShortWait});
  waits.on_read(10);

  waits.on_stall({kLongStall, 10, kLongStall});
  waits.on_read(10);

  EXPECT_EQ(waits.wait_of(10), kShortWait);
  EXPECT_EQ(waits.wait_of(0), kLongStall);
}

TEST(InputWaits, DoesNotCountAStallForUnusedBytesThatHadNotWaited) {
  InputWaits waits;
  waits.on_read(10);

  waits.on_stall({kLongStall, 10, kLongStall});
  waits.on_read(10);

  EXPECT_EQ(waits.wait_of(10), Duration());
  EXPECT_EQ(waits.wait_of(9), kLongStall);
}

TEST(InputWaits, AddsUpTheStallsThatBytesSpendInTheSocket) {
  InputWaits waits;
  waits.on_stall({kLongStall, 10, kShortWait});
  waits.on_stall({kShortWait, 20, Duration()});
  waits.on_read(20);

  EXPECT_EQ(waits.wait_of(11), kLongStall + kShortWait);
  EXPECT_EQ(waits.wait_of(10), 2 * kShortWait);
  EXPECT_EQ(waits.wait_of(1), kShortWait);
}

TEST(InputWaits, DoesNotGrowWhileAConnectionAlwaysHasABacklog) {
  InputWaits waits;
  for (int turn = 0; turn < 1000; ++turn) {
    waits.on_stall({kShortWait, 20, Duration()});
    waits.keep_last(0);
    waits.on_read(10);
  }

  EXPECT_EQ(waits.wait_of(1), 2 * kShortWait);
}

TEST(InputWaits, EndsWhereTheSocketWasEmptyIfItsCountWasTooHigh) {
  InputWaits waits;
  waits.on_stall({kLongStall, 100, kShortWait});
  waits.on_read(78);
  ASSERT_TRUE(waits.expects_more());

  waits.on_socket_empty();

  EXPECT_EQ(waits.wait_of(0), kShortWait);
  waits.on_read(10);
  EXPECT_EQ(waits.wait_of(0), Duration());
}

}  // namespace
}  // namespace ringkv
