// Watches as a broken store would answer them.
#include "tools/simulation/checkers/watch_checker.h"

#include <gtest/gtest.h>

#include "tests/simulation/support/group_story.h"

namespace ringkv::simulation {
namespace {

class WatchAnswers : public testing::Test {
 protected:
  // The watch hears of a put after so long.
  void hear_after(Duration delay) {
    story.watch(key, "");
    const OperationIndex watch = story.begin_watch(key);
    story.put(key, "one");
    story.now += delay;
    story.end_watch(watch, story.answer(key, "one"));
  }

  const std::string key = "a/1";
  GroupStory story;
};

TEST_F(WatchAnswers, MayMergeWritesAndMayEndUnchanged) {
  story.watch(key, "");
  story.put(key, "one");
  story.put(key, "two");
  story.watch(key, "two");
  story.watch(key, "two");
  story.remove(key);
  story.watch(key, "");
  EXPECT_EQ(story.verdict(), "");
}

TEST_F(WatchAnswers, MustNotEndUnchangedAfterAnAcknowledgedWrite) {
  story.watch(key, "");
  story.put(key, "one");
  story.watch(key, "");
  EXPECT_EQ(story.verdict(), "I1");
}

TEST_F(WatchAnswers, ConfirmAWriteOfUnknownOutcome) {
  story.put_unheard(key, "one");
  story.watch(key, "one");
  story.get(key, "");
  EXPECT_EQ(story.verdict(), "I1");
}

TEST_F(WatchAnswers, MustNotGoBack) {
  story.put_unheard(key, "one");
  story.put_unheard(key, "two");
  story.watch(key, "one");
  story.watch(key, "two");
  story.watch(key, "one");
  EXPECT_EQ(story.verdict(), "watch");
}

TEST_F(WatchAnswers, MayGoBackAfterADiskWasLost) {
  story.put_unheard(key, "one");
  story.put_unheard(key, "two");
  story.watch(key, "one");
  story.watch(key, "two");
  story.history.lose_disk("n1");
  story.watch(key, "one");
  EXPECT_EQ(story.verdict(), "");
}

TEST_F(WatchAnswers, MustBeConfirmed) {
  WatchResult result = story.answer(key, "");
  result.state.unconfirmed = true;
  story.end_watch(story.begin_watch(key), result);
  EXPECT_EQ(story.verdict(), "watch");
}

TEST_F(WatchAnswers, MustNotReportAChangeWithoutOne) {
  story.put(key, "one");
  story.watch(key, "one");
  WatchResult result = story.answer(key, "one");
  result.changed = true;
  result.after = "another";
  story.end_watch(story.begin_watch(key), result);
  EXPECT_EQ(story.verdict(), "watch");
}

TEST_F(WatchAnswers, AreInTimeAtTheBound) {
  story.ring.faultless = true;
  hear_after(kNewsHeardWithin);
  EXPECT_EQ(story.verdict(), "");
}

TEST_F(WatchAnswers, MustNotNeedTheReReadWithoutFaults) {
  story.ring.faultless = true;
  hear_after(std::chrono::seconds(9));
  EXPECT_EQ(story.verdict(), "watch");
}

TEST_F(WatchAnswers, MayNeedTheReReadAmongFaults) {
  hear_after(std::chrono::seconds(9));
  EXPECT_EQ(story.verdict(), "");
}

TEST_F(WatchAnswers, NeedNotSeeAKeyThatCameAndWent) {
  story.ring.faultless = true;
  story.watch(key, "");
  const OperationIndex watch = story.begin_watch(key);
  story.put(key, "one");
  story.remove(key);
  story.now += std::chrono::seconds(20);
  story.end_watch(watch, story.answer(key, ""));
  EXPECT_EQ(story.verdict(), "");
}

TEST_F(WatchAnswers, AWaitingScanMustHearOfAKeyInItsRangeOnly) {
  story.ring.faultless = true;
  ClientScan range = GroupStory::whole_group();
  range.from = "a/2";
  for (const std::string written : {"a/1", "a/2"}) {
    const OperationIndex scan = story.begin(ClientWaitingScan{range, 20'000});
    story.put(written, "of " + written);
    story.now += std::chrono::seconds(20);
    story.end_page(scan, {});
    EXPECT_EQ(story.verdict(), written == "a/1" ? "" : "watch");
  }
}

TEST_F(WatchAnswers, TheLastAnswerMustAgreeWithTheLastGets) {
  story.get(key, "one");
  story.watch(key, "one");
  EXPECT_EQ(story.verdict_in_peace(), "");
  story.watch(key, "");
  EXPECT_EQ(story.verdict_in_peace(), "L3");
}

}  // namespace
}  // namespace ringkv::simulation
