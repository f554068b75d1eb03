#include "runtime/brief_work_pace.h"

#include <gtest/gtest.h>

#include <chrono>

namespace ringkv {
namespace {

constexpr Duration kQuickWrite = std::chrono::microseconds(20);

TEST(BriefWorkPace, OneSlowWriteCausesAPauseOfTwentyTimesItsLength) {
  BriefWorkPace pace;
  const Time now(std::chrono::hours(1));
  EXPECT_TRUE(pace.is_quick(now));

  pace.note(std::chrono::milliseconds(100), now);
  for (int i = 0; i < 100; ++i) pace.note(kQuickWrite, now);

  EXPECT_FALSE(pace.is_quick(now + std::chrono::milliseconds(1999)));
  EXPECT_TRUE(pace.is_quick(now + std::chrono::seconds(2)));
}

TEST(BriefWorkPace, ADiskThatIsAlwaysALittleSlowIsLeftAloneUntilItRecovers) {
  BriefWorkPace pace;
  const Time now(std::chrono::hours(1));

  for (int i = 0; i < 3; ++i) pace.note(std::chrono::milliseconds(1), now);
  EXPECT_FALSE(pace.is_quick(now + std::chrono::hours(1)));

  for (int i = 0; i < 3; ++i) pace.note(kQuickWrite, now);
  EXPECT_TRUE(pace.is_quick(now));
}

TEST(BriefWorkPace, AWriteThatIsPreemptedNowAndThenIsNoSlowDisk) {
  BriefWorkPace pace;
  const Time now(std::chrono::hours(1));

  for (int i = 0; i < 100; ++i) {
    pace.note(i % 10 == 0 ? std::chrono::milliseconds(12) : kQuickWrite, now);
    ASSERT_TRUE(pace.is_quick(now));
  }
}

}  // namespace
}  // namespace ringkv
