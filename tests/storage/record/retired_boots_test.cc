#include "storage/record/retired_boots.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "storage/record/record_codec.h"

namespace ringkv {
namespace {

constexpr Actor kFirstBoot{{1}, {11}};
constexpr Actor kSecondBoot{{1}, {12}};
constexpr Actor kThirdBoot{{2}, {21}};
constexpr Actor kRunningBoot{{2}, {22}};

class RetiredList : public testing::Test {
 protected:
  Mark add(const Mark& follows, std::vector<Actor> boots) {
    // A list of only this branch tells the mark, even if it is not the highest one here.
    std::vector<RetiredBatch> branch{{follows, std::move(boots)}};
    EXPECT_TRUE(list_.add(branch.front()));
    RetiredBoots alone;
    for (size_t index = 0; index + 1 < list_.size(); ++index) {
      if (list_.is_under_head(index, follows.digest)) alone.add(list_.batch(index));
    }
    alone.add(branch.front());
    return alone.head();
  }
  VersionVector named(const std::vector<Dot>& dots) const {
    VersionVector vector;
    vector.read_marks_by(&list_);
    for (const Dot& dot : dots) vector.raise(dot.actor, dot.counter);
    return vector;
  }

  RetiredBoots list_;
};

TEST_F(RetiredList, AMarkCoversTheBootsOfItsBatchAndOfEarlierOnes) {
  const Mark first = add({}, {kFirstBoot});
  const Mark second = add(first, {kSecondBoot});

  EXPECT_TRUE(list_.covers(second, kFirstBoot));
  EXPECT_TRUE(list_.covers(second, kSecondBoot));
  EXPECT_FALSE(list_.covers(first, kSecondBoot));
  EXPECT_FALSE(list_.covers(second, kRunningBoot));
  EXPECT_EQ(list_.before(second), first);
  EXPECT_EQ(list_.boots_under(second), 2U);
}

// Marks are stored in records, so the digest may never change.
TEST_F(RetiredList, TheDigestIsThatOfTheBatchsBytes) {
  EXPECT_EQ(add({}, {kFirstBoot}), (Mark{1, 0xf31421ec2c632c75}));
}

TEST_F(RetiredList, AnEmptyBatchHasAHigherMarkThatTheEarlierOneDoesNotCover) {
  const Mark first = add({}, {kFirstBoot});
  const Mark empty = add(first, {});

  EXPECT_TRUE(list_.covers(empty, first));
  EXPECT_FALSE(list_.covers(first, empty));
}

TEST_F(RetiredList, IgnoresABatchThatIsKnownOrFollowsAnUnknownOne) {
  const Mark first = add({}, {kFirstBoot});

  EXPECT_FALSE(list_.add({{}, {kFirstBoot}}));
  EXPECT_FALSE(list_.add({{1, first.digest + 1}, {kSecondBoot}}));
  EXPECT_FALSE(list_.add({{2, first.digest}, {kSecondBoot}}));
  EXPECT_EQ(list_.size(), 1U);
}

TEST_F(RetiredList, CoversAnotherBranchOnceABatchHasTakenItsBoots) {
  const Mark first = add({}, {kFirstBoot});
  const Mark branch = add(first, {kThirdBoot});
  const Mark head = add(add(first, {kSecondBoot}), {});
  EXPECT_EQ(list_.head(), head);
  EXPECT_FALSE(list_.covers(head, branch));
  EXPECT_FALSE(list_.covers(branch, kSecondBoot));
  ASSERT_EQ(list_.boots_off_branch(), std::vector<Actor>{kThirdBoot});

  const Mark both = add(head, list_.boots_off_branch());

  EXPECT_TRUE(list_.covers(both, branch));
  EXPECT_TRUE(list_.boots_off_branch().empty());
}

TEST_F(RetiredList, AJoinDropsWhatAMarkCovers) {
  const Mark first = add({}, {kFirstBoot});
  const Mark second = add(first, {kSecondBoot});
  VersionVector vector = named({first.entry(), {kSecondBoot, 5}, {kRunningBoot, 7}});

  vector.join(named({second.entry()}));

  EXPECT_EQ(vector, named({second.entry(), {kRunningBoot, 7}}));
  EXPECT_TRUE(vector.covers(named({first.entry(), {kSecondBoot, 99}})));
  EXPECT_FALSE(vector.covers(Dot{kRunningBoot, 8}));
}

TEST_F(RetiredList, AnUnknownMarkCoversNothing) {
  const Mark first = add({}, {kFirstBoot});
  for (const Mark& unknown : {Mark{1, first.digest + 1}, Mark{2, first.digest}}) {
    VersionVector vector = named({unknown.entry(), {kRunningBoot, 7}});

    EXPECT_FALSE(vector.covers(Dot{kFirstBoot, 1}));
    EXPECT_TRUE(vector.drop_unknown_marks());
    EXPECT_EQ(vector, named({{kRunningBoot, 7}}));
  }
}

TEST_F(RetiredList, AClientGetsTheMarkOnlyIfItShortensTheContextOfSomeVersion) {
  const Mark mark = add({}, {kFirstBoot, kSecondBoot, kThirdBoot});
  const auto shown = [&](const Record& record) {
    return decode_client_context(encode_client_context(record, mark, KeyTag{1}), KeyTag{1})->vector;
  };
  const VersionVector all = named({{kFirstBoot, 1}, {kSecondBoot, 2}, {kThirdBoot, 3}});
  const Version version{.dot = {kThirdBoot, 3}};

  EXPECT_EQ(shown({{all}, {version}}), named({mark.entry(), version.dot}));
  EXPECT_EQ(shown({{named({version.dot})}, {version}}), named({version.dot}));
  EXPECT_EQ(shown({{all}, {}}), all);
}

TEST(RetiredBatchBytes, AreRefusedIfTheBootsAreOutOfOrderOrHaveNoNode) {
  for (const std::vector<Actor>& boots :
       {std::vector<Actor>{kSecondBoot, kFirstBoot}, {kFirstBoot, kFirstBoot}, {Actor{{0}, {1}}}}) {
    std::string bytes;
    ByteWriter writer(bytes);
    write_batch({{}, boots}, writer);
    ByteReader reader(bytes);

    read_batch(reader);

    EXPECT_FALSE(reader.ok());
  }
}

}  // namespace
}  // namespace ringkv
