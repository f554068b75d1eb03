#include "ports/progress_watch.h"

#include <gtest/gtest.h>

#include <chrono>

namespace ringkv {
namespace {

class ProgressWatchTest : public testing::Test {
 protected:
  static DoorTick at(int second) { return {Time(std::chrono::seconds(second))}; }

  ProgressWatch watch_;  // Its first window begins at second 0.
};

TEST_F(ProgressWatchTest, AClientMustSend160KiBInTenSeconds) {
  watch_.on_received((160 << 10) - 1);
  EXPECT_FALSE(watch_.is_too_slow(at(9)));
  EXPECT_TRUE(watch_.is_too_slow(at(10)));

  watch_.on_received(1);
  EXPECT_FALSE(watch_.is_too_slow(at(10)));
}

TEST_F(ProgressWatchTest, AFastStartDoesNotPayForLaterSeconds) {
  watch_.on_received(15 << 20);
  EXPECT_FALSE(watch_.is_too_slow(at(1)));
  EXPECT_FALSE(watch_.is_too_slow(at(10)));
  EXPECT_TRUE(watch_.is_too_slow(at(11)));
}

TEST_F(ProgressWatchTest, ReadingCountsEvenIfNewAnswersTakeThePlaceOfTheOld) {
  watch_.on_written(4 << 20);
  EXPECT_FALSE(watch_.count_read(4 << 20));

  watch_.on_written(160 << 10);
  EXPECT_TRUE(watch_.count_read(4 << 20));
  EXPECT_FALSE(watch_.is_too_slow(at(10)));
}

TEST_F(ProgressWatchTest, AStallOfTheNodeBeginsANewWindow) {
  EXPECT_FALSE(watch_.is_too_slow({at(30).now, std::chrono::seconds(29)}));
  EXPECT_FALSE(watch_.is_too_slow(at(39)));
  EXPECT_TRUE(watch_.is_too_slow(at(40)));
}

TEST_F(ProgressWatchTest, APortMayAllowALongerWindow) {
  EXPECT_FALSE(watch_.is_too_slow(at(59), std::chrono::seconds(60)));
  EXPECT_TRUE(watch_.is_too_slow(at(60), std::chrono::seconds(60)));
}

}  // namespace
}  // namespace ringkv
