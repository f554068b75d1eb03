// Ranges as a broken store would answer them.
#include "tools/simulation/checkers/range_checker.h"

#include <gtest/gtest.h>

#include "tests/simulation/support/group_story.h"

namespace ringkv::simulation {
namespace {

class RangeChecker : public testing::Test {
 protected:
  RangeChecker() {
    story.put("a/1", "one");
    story.put("a/2", "two");
    story.put("a/3", "three");
    story.put("ab/1", "other");
  }

  const GroupStory::Shown one{"a/1", "one"};
  const GroupStory::Shown two{"a/2", "two"};
  const GroupStory::Shown three{"a/3", "three"};
  GroupStory story;
  ClientScan range = GroupStory::whole_group();
};

TEST_F(RangeChecker, AcceptsPagesInBothDirectionsAndAnEmptyPageWithACursor) {
  const OperationIndex first = story.page(range, {one}, "more");
  const OperationIndex empty = story.page(range, {}, "more", first);
  story.page(range, {two, three}, "", empty);
  range.reverse = true;
  story.page(range, {one}, "", story.page(range, {three, two}, "more"));
  EXPECT_EQ(story.verdict(), "");
}

TEST_F(RangeChecker, OwesNothingOutsideTheBounds) {
  range.from = "a/2";
  range.until = "a/3";
  story.page(range, {two});
  EXPECT_EQ(story.verdict(), "");
}

TEST_F(RangeChecker, FindsTheUpperBoundOnAPage) {
  range.until = "a/3";
  story.page(range, {one, two, three});
  EXPECT_EQ(story.verdict(), "range");
}

TEST_F(RangeChecker, FindsAKeyOfAnotherGroup) {
  story.page(range, {one, two, three, {"ab/1", "other"}});
  EXPECT_EQ(story.verdict(), "range");
}

TEST_F(RangeChecker, FindsTheWrongDirection) {
  range.reverse = true;
  story.page(range, {one, two, three});
  EXPECT_EQ(story.verdict(), "range");
}

TEST_F(RangeChecker, FindsAKeyOnTwoPages) {
  story.page(range, {two, three}, "", story.page(range, {one, two}, "more"));
  EXPECT_EQ(story.verdict(), "range");
}

TEST_F(RangeChecker, FindsAPageBeyondItsLimit) {
  range.limit = 2;
  story.page(range, {one, two, three});
  EXPECT_EQ(story.verdict(), "range");
}

TEST_F(RangeChecker, FindsTheContextOfANeighbour) {
  story.page(range, {one, {"a/2", "two", "a/1"}, three});
  EXPECT_EQ(story.verdict(), "I3");
}

TEST_F(RangeChecker, FindsAMissingKeyAtTheLowerBound) {
  range.from = "a/2";
  story.page(range, {three});
  EXPECT_EQ(story.verdict(), "I1");
}

TEST_F(RangeChecker, FindsAMissingKeyWithinAPage) {
  story.page(range, {one, three}, "more");
  EXPECT_EQ(story.verdict(), "I1");
}

TEST_F(RangeChecker, FindsAMissingKeyAtTheEnd) {
  story.page(range, {one, two});
  EXPECT_EQ(story.verdict(), "I1");
}

TEST_F(RangeChecker, FindsAKeyThatACursorSkips) {
  range.reverse = true;
  story.page(range, {one}, "", story.page(range, {three}, "more"));
  EXPECT_EQ(story.verdict(), "I1");
}

// The first cursor may lie behind the new key.
TEST_F(RangeChecker, DoesNotOweAKeyThatWasWrittenBetweenTwoPages) {
  const OperationIndex first = story.page(range, {one}, "more");
  story.put("a/15", "late");
  story.page(range, {two, three}, "", first);
  EXPECT_EQ(story.verdict(), "");
}

TEST_F(RangeChecker, OwesALaterPageWhatWasWrittenAmongItsKeys) {
  const OperationIndex first = story.page(range, {one}, "more");
  story.put("a/25", "late");
  story.page(range, {two, three}, "", first);
  EXPECT_EQ(story.verdict(), "I1");
}

TEST_F(RangeChecker, FindsADeletedKeyWithoutValues) {
  story.remove("a/2");
  range.values = false;
  story.page(range, {{"a/1", ""}, {"a/2", ""}, {"a/3", ""}});
  EXPECT_EQ(story.verdict(), "I2");
}

TEST_F(RangeChecker, FindsTheValueOfANeighbour) {
  story.page(range, {one, {"a/2", "three"}, three});
  EXPECT_EQ(story.verdict(), "I6");
}

TEST_F(RangeChecker, LetsALaterRangeMissAWriteOfUnknownOutcome) {
  story.put_unheard("a/4", "four");
  story.page(range, {one, two, three, {"a/4", "four"}});
  story.page(range, {one, two, three});
  EXPECT_EQ(story.verdict(), "");
}

TEST(RangeInPeace, MustAgreeWithTheLastGets) {
  GroupStory story;
  story.get("a/1", "one");
  story.get("a/2", "");
  story.page(GroupStory::whole_group(), {{"a/1", "one"}});
  EXPECT_EQ(story.verdict_in_peace(), "");
  story.page(GroupStory::whole_group(), {});
  EXPECT_EQ(story.verdict_in_peace(), "L3");
}

}  // namespace
}  // namespace ringkv::simulation
