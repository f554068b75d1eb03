#include "base/environment/time_slice.h"

#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <optional>

#include "tests/base/support/fake_turns.h"

namespace ringkv {
namespace {

class TimeSlices : public testing::Test {
 protected:
  bool must_yield() {
    return slice_->must_yield([this] { ++resumed_; });
  }
  int requests_until_yield(const std::function<void()>& request) {
    int requests = 0;
    for (; requests < 10'000 && !must_yield(); ++requests) request();
    return requests;
  }

  FakeTurns turns_;
  std::optional<TimeSlice> slice_{std::in_place, turns_};
  int resumed_ = 0;
};

TEST_F(TimeSlices, CostCheapRequestsNoReadingOfTheClock) {
  EXPECT_EQ(requests_until_yield([this] { turns_.work(Duration(2)); }), 1500);
  EXPECT_EQ(turns_.readings, 0);
}

TEST_F(TimeSlices, CountTheEndOfACostlyRequest) {
  const auto request = [this] {
    turns_.work(Duration(200));
    turns_.work_without_reading(TimeSlice::kLength);
  };
  EXPECT_EQ(requests_until_yield(request), 1);
}

TEST_F(TimeSlices, EndForWorkThatNeverReadsTheClock) {
  EXPECT_EQ(requests_until_yield([this] { turns_.work_without_reading(Duration(100)); }), 32);
  EXPECT_EQ(turns_.readings, 2);
}

TEST_F(TimeSlices, BeginAnewInEachTurn) {
  for (int turn = 0; turn < 5; ++turn) {
    EXPECT_FALSE(must_yield());
    turns_.work(std::chrono::seconds(1));
    turns_.next_turn();
  }
}

TEST_F(TimeSlices, StayUsedUpUntilTheirWorkIsResumedOnce) {
  EXPECT_EQ(requests_until_yield([this] { turns_.work(); }), 3);
  turns_.next_turn();
  EXPECT_TRUE(must_yield());

  turns_.resume();

  EXPECT_EQ(resumed_, 1);
  EXPECT_EQ(requests_until_yield([this] { turns_.work(); }), 3);
}

TEST_F(TimeSlices, ResumeNothingOnceTheyAreGone) {
  requests_until_yield([this] { turns_.work(); });
  slice_.reset();

  EXPECT_TRUE(turns_.resume());

  EXPECT_EQ(resumed_, 0);
}

}  // namespace
}  // namespace ringkv
