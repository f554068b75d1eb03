#include "base/environment/input_waits.h"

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

class FullSocket : public testing::Test {
 protected:
  static constexpr size_t kFull = 65'536;

  FullSocket() {
    waits_.on_stall({kLongStall, kFull, kLongStall, /*may_be_full=*/true, now_});
    read(kFull, Duration());
  }
  // Reads all that the socket holds, and returns the wait of the last byte.
  Duration read(size_t bytes, Duration after) {
    now_ += after;
    waits_.keep_last(0);
    waits_.on_read(bytes, now_);
    waits_.on_socket_empty();
    return waits_.wait_of(0);
  }

  Time now_{kLongStall};
  InputWaits waits_;
};

TEST_F(FullSocket, CountsTheStallForTheSendersBacklogUpToItsRemainder) {
  EXPECT_EQ(read(1448, std::chrono::milliseconds(150)), kLongStall);
  EXPECT_EQ(read(100, std::chrono::milliseconds(1)), kLongStall);
  EXPECT_EQ(read(kFull, std::chrono::milliseconds(1)), Duration());
}

TEST_F(FullSocket, DoesNotCountItForASmallRequestAfterAPause) {
  EXPECT_EQ(read(100, std::chrono::milliseconds(30)), Duration());
}

TEST_F(FullSocket, KeepsCountingItAcrossAShorterStall) {
  now_ += kShortWait;
  waits_.on_stall({kShortWait, kFull, Duration(), /*may_be_full=*/true, now_});

  EXPECT_EQ(read(kFull, Duration()), kLongStall);
  EXPECT_EQ(read(kFull, Duration()), kLongStall);
}

TEST_F(FullSocket, StopsCountingItOnAConnectionThatStaysBusy) {
  EXPECT_EQ(read(kFull, InputWaits::kBacklogArrivesWithin - Duration(1)), kLongStall);
  EXPECT_EQ(read(kFull, Duration(1)), Duration());
}

}  // namespace
}  // namespace ringkv
