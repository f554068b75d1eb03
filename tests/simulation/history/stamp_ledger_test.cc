// What a write of unknown outcome may explain, and what not; and what disks must never see of it.
#include "tools/simulation/history/stamp_ledger.h"

#include <gtest/gtest.h>

#include "tests/simulation/support/story.h"

namespace ringkv::simulation {
namespace {

constexpr Dot kA1{kActor, 1};
constexpr Dot kB1{kOther, 1};
constexpr OperationId kUnknown{7, 8};

class UnknownWrite : public testing::Test {
 protected:
  UnknownWrite() { story_.stamps = &stamps_; }

  void ask(const std::string& value, const PutAs& as) {
    const std::string name = to_text(OperationName{kUnknown, kOther.boot});
    story_.fail(story_.begin_put(value, as),
                unknown_outcome("repeat it with operation id " + name + " to learn").with_operation_id(name));
  }
  void reaches_a_disk(const Dot& dot) {
    reaches_a_disk({.dot = dot, .kind = VersionKind::kTombstone, .operation = kUnknown});
  }
  void reaches_a_disk(const Version& version) {
    Record record;
    record.context.vector.raise(version.dot.actor, version.dot.counter);
    record.versions.push_back(version);
    std::string bytes;
    encode_record(record, {}, 0, bytes);
    stamps_.wrote(key_tag_of("", "k"), bytes, {story_.history.mark(), story_.now});
  }
  void put() { story_.put("a", {.left = {kA1}, .nodes = {"n1", "n3"}}); }
  std::string verdict_of_missing_it() {
    story_.get({}, Dots{});
    return story_.verdict();
  }

  StampLedger stamps_;
  Story story_{3};
};

TEST_F(UnknownWrite, ThatNoDiskHasSeenExplainsNothing) {
  ask("", {.tombstone = true, .client = 1});
  put();
  EXPECT_EQ(verdict_of_missing_it(), "I1");
}

TEST_F(UnknownWrite, ThatCameLateMayHaveDeletedWhatWasPutMeanwhile) {
  ask("", {.tombstone = true, .client = 1});
  put();
  reaches_a_disk(kB1);
  EXPECT_EQ(verdict_of_missing_it(), "");
}

TEST_F(UnknownWrite, ThatWasStampedBeforeHasNotThoughItsCopiesComeLater) {
  ask("", {.tombstone = true, .client = 1});
  reaches_a_disk(kB1);
  put();
  reaches_a_disk(kB1);
  EXPECT_EQ(verdict_of_missing_it(), "I1");
}

TEST_F(UnknownWrite, MustNotBeStampedAnewThoughNobodySeesIt) {
  ask("", {.tombstone = true, .client = 1});
  reaches_a_disk(kB1);
  EXPECT_EQ(story_.verdict(), "");
  reaches_a_disk(Dot{kOther, 2});
  EXPECT_EQ(story_.verdict(), "I5");
}

TEST_F(UnknownWrite, MustNotBeStampedAnewUnderAnotherOperationId) {
  ask("u", {.client = 1});
  reaches_a_disk({.dot = kA1, .value = "u", .operation = {7, 7}});
  EXPECT_EQ(story_.verdict(), "");
  reaches_a_disk({.dot = kB1, .value = "u", .operation = kUnknown});
  EXPECT_EQ(story_.verdict(), "I5");
}

TEST_F(UnknownWrite, IsNotOneThatFailedWhichNoDiskMaySee) {
  story_.fail(story_.begin_put("u"), unavailable("nothing was written"));
  EXPECT_EQ(story_.verdict(), "");
  reaches_a_disk({.dot = kA1, .value = "u", .operation = kUnknown});
  EXPECT_EQ(story_.verdict(), "I5");
}

TEST_F(UnknownWrite, OfARunIsKnownByItsValue) {
  story_.fail(story_.begin_put("u", {.is_in_run = true}), unavailable("nothing was written"));
  EXPECT_EQ(story_.verdict(), "");
  reaches_a_disk({.dot = kA1, .value = "u"});
  EXPECT_EQ(story_.verdict(), "I5");
}

TEST_F(UnknownWrite, OfARunMayLeaveAnOlderValueUntilItIsAcknowledged) {
  put();
  const OperationIndex run = story_.begin_put("u", {.client = 1, .read_first = true, .is_in_run = true});
  story_.fail(run, unknown_outcome("too few copies"));
  reaches_a_disk({.dot = kB1, .value = "u"});
  story_.get({"a", "u"}, Dots{kA1, kB1});
  EXPECT_EQ(story_.verdict(), "");

  story_.put("w", {.boot = kOther.boot, .nodes = {"n1", "n2"}}, {.client = 1, .is_in_run = true});
  story_.get({"a", "w"}, Dots{kA1, {kOther, 2}});
  EXPECT_EQ(story_.verdict(), "I3");
}

TEST_F(UnknownWrite, IsNoBridgeToADeleteOfLongAgo) {
  story_.stamps = nullptr;
  ask("u", {.client = 1});
  story_.put("", {.boot = kOther.boot, .left = {kB1}, .nodes = {"n2", "n3"}},
             {.tombstone = true, .client = 2});
  put();
  EXPECT_EQ(verdict_of_missing_it(), "I1");
}

}  // namespace
}  // namespace ringkv::simulation
