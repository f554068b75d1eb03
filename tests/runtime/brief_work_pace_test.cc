#include "runtime/brief_work_pace.h"

#include <gtest/gtest.h>

#include <chrono>

namespace ringkv {
namespace {

constexpr Duration kQuickWrite = std::chrono::microseconds(20);

TEST(BriefWorkPace, OneSlowWriteCausesAPauseOfTwentyTimesItsLength) {
  BriefWorkPace pace;
  const Time now(std::chrono::hours(1));
  EXPECT_TRUE(pace.allows(BriefWork::kWrite, now));

  pace.note(BriefWork::kWrite, std::chrono::milliseconds(100), now);
  for (int i = 0; i < 100; ++i) pace.note(BriefWork::kWrite, kQuickWrite, now);

  EXPECT_FALSE(pace.allows(BriefWork::kWrite, now + std::chrono::milliseconds(1999)));
  EXPECT_TRUE(pace.allows(BriefWork::kWrite, now + std::chrono::seconds(2)));
}

TEST(BriefWorkPace, ADiskThatIsAlwaysALittleSlowIsLeftAloneUntilItRecovers) {
  BriefWorkPace pace;
  const Time now(std::chrono::hours(1));

  for (int i = 0; i < 3; ++i) pace.note(BriefWork::kWrite, std::chrono::milliseconds(1), now);
  EXPECT_FALSE(pace.allows(BriefWork::kWrite, now + std::chrono::hours(1)));

  for (int i = 0; i < 3; ++i) pace.note(BriefWork::kWrite, kQuickWrite, now);
  EXPECT_TRUE(pace.allows(BriefWork::kWrite, now));
}

TEST(BriefWorkPace, AWriteThatIsPreemptedNowAndThenIsNoSlowDisk) {
  BriefWorkPace pace;
  const Time now(std::chrono::hours(1));

  for (int i = 0; i < 100; ++i) {
    pace.note(BriefWork::kWrite, i % 10 == 0 ? std::chrono::milliseconds(12) : kQuickWrite, now);
    ASSERT_TRUE(pace.allows(BriefWork::kWrite, now));
  }
}

TEST(BriefWorkPace, SlowSyncsLeaveTheWritesToTheLoop) {
  BriefWorkPace pace;
  const Time now(std::chrono::hours(1));

  for (int i = 0; i < 100; ++i) pace.note(BriefWork::kSync, std::chrono::microseconds(400), now);
  EXPECT_TRUE(pace.allows(BriefWork::kSync, now));

  pace.note(BriefWork::kSync, std::chrono::milliseconds(5), now);
  EXPECT_FALSE(pace.allows(BriefWork::kSync, now + std::chrono::hours(1)));
  EXPECT_TRUE(pace.allows(BriefWork::kWrite, now));
}

TEST(BriefWorkPace, ASlowWritePausesTheSyncsToo) {
  BriefWorkPace pace;
  const Time now(std::chrono::hours(1));

  pace.note(BriefWork::kWrite, std::chrono::milliseconds(100), now);

  EXPECT_FALSE(pace.allows(BriefWork::kSync, now));
}

TEST(BriefWorkPace, AnArrivalPausesOnlyTheSyncsAndShortensNoPause) {
  BriefWorkPace pace;
  const Time now(std::chrono::hours(1));

  pace.note_arrival_during_sync(now);
  EXPECT_TRUE(pace.allows(BriefWork::kWrite, now));
  EXPECT_FALSE(pace.allows(BriefWork::kSync, now + std::chrono::milliseconds(99)));
  EXPECT_TRUE(pace.allows(BriefWork::kSync, now + std::chrono::milliseconds(100)));

  pace.note(BriefWork::kSync, std::chrono::milliseconds(100), now);
  pace.note_arrival_during_sync(now);
  EXPECT_FALSE(pace.allows(BriefWork::kSync, now + std::chrono::seconds(1)));
}

}  // namespace
}  // namespace ringkv
