// Counters, hashes and sets while their boots are retired.
#include <gtest/gtest.h>

#include <chrono>
#include <vector>

#include "tests/simulation/marks/aged_key.h"

namespace ringkv::simulation {
namespace {

class Folds : public AgedKey {
 protected:
  using Entries = std::vector<ValueEntry>;

  // The first two updates belong to a batch that nobody has closed. The owner of the last lacks the second.
  void update_before_closing(const Change& retired, const Change& missed, const Change& last) {
    ring_.retire(first_);
    update(first_, {retired});
    ring_.restart(first_);
    update_alone(third_, {missed});
    ring_.append_batch(third_);
    EXPECT_NE(values_at(first_), values_at(third_));
    update_alone(first_, {last});
    ring_.close_everywhere();
  }

  // The first owner folds the retired update. The third has yet to close the batch that allows that.
  void fold_beside_an_update(const Change& retired, const Change& folding, const Change& other) {
    update(first_, {retired});
    ring_.retire(first_);
    ring_.append_batch(first_);
    ring_.close_at(first_);
    ring_.cut_off({third_});
    update(first_, {folding});
    update(third_, {other});
    EXPECT_TRUE(is_folded_at(first_));
    EXPECT_FALSE(is_folded_at(third_));
    ring_.heal();
  }

  // A batch holds a share of 1, and one of 10 from a clock that was ahead. The third owner lacks the latter.
  void append_two_shares() {
    ring_.pull(first_);
    ring_.end_boots(first_, AgeingRing::kBootsOfABatch - 1);
    update_alone(third_, {Change::increment(1)});
    ring_.restart(third_);
    ring_.cut_off({second_});
    ring_.node(second_).clock().set_wrong_by(std::chrono::hours(1));
    ring_.restart(second_);
    update(second_, {Change::increment(10)});
    ring_.node(second_).clock().set_wrong_by({});
    ring_.restart(second_);
    ring_.heal();
    ring_.pull(first_);
    ring_.restart(first_);
    EXPECT_TRUE(ring_.pull_until({first_}, [this] { return ring_.batches(first_) > 0; }));
  }

  // The time of the set lies between those of the two shares, so it clears only the share of 1.
  void expect_that_a_set_clears_the_earlier_share() {
    ring_.cut_off({third_});
    update(first_, {Change::increment(100)});
    update(third_, {Change::set("1000")});
    ring_.heal();
    EXPECT_EQ(got().values, Values{"1110"});

    ring_.close_everywhere();
    ring_.retire(first_);
    update(first_, {Change::increment(1)});
    EXPECT_TRUE(is_folded_at(first_));
    EXPECT_EQ(got().values, Values{"1111"});
  }
};

TEST_F(Folds, WaitUntilTheOwnerHasAllShares) {
  update_before_closing(Change::increment(1), Change::increment(10), Change::increment(100));

  EXPECT_EQ(got().values, Values{"111"});
}

TEST_F(Folds, OfAFieldWaitUntilTheOwnerHasAllShares) {
  update_before_closing(Change::hash_increment("f", 1), Change::hash_increment("f", 10),
                        Change::hash_increment("f", 100));

  EXPECT_EQ(got().entries, (Entries{{"f", "111"}}));
}

TEST_F(Folds, CountARetiredShareOnceBesideAnOwnerThatHasNotFolded) {
  fold_beside_an_update(Change::increment(1), Change::increment(10), Change::increment(100));

  EXPECT_EQ(got().values, Values{"111"});
}

TEST_F(Folds, OfAFieldCountARetiredShareOnceBesideAnOwnerThatHasNotFolded) {
  fold_beside_an_update(Change::hash_increment("f", 1), Change::hash_increment("f", 10),
                        Change::hash_increment("f", 100));

  EXPECT_EQ(got().entries, (Entries{{"f", "111"}}));
  update(first_, {Change::hash_increment("f", 1000)});
  EXPECT_EQ(got().entries, (Entries{{"f", "1111"}}));
}

TEST_F(Folds, DoNotUndoTheSetOfAnOwnerThatHasNotClosedTheBatch) {
  append_two_shares();
  ring_.close_at(first_);

  expect_that_a_set_clears_the_earlier_share();
}

TEST_F(Folds, DoNotUndoASetWhenTheNextBatchIsDueAtOnce) {
  append_two_shares();
  ring_.cut_off({third_});  // Otherwise these writes would tell it the later time.
  ring_.end_boots(first_, AgeingRing::kBootsOfABatch);
  ring_.heal();
  ring_.pull_until({first_}, [this] { return ring_.batches(first_) > 1; });
  ring_.close_at(first_);

  expect_that_a_set_clears_the_earlier_share();
}

using MarkedSets = Folds;

TEST_F(MarkedSets, KeepAnAddThatTheirOwnerHasYetToPull) {
  update_before_closing(Change::set_add("a"), Change::set_add("b"), Change::set_add("c"));

  EXPECT_EQ(got().entries, (Entries{{"a"}, {"b"}, {"c"}}));
}

TEST_F(MarkedSets, RemoveARetiredAddFromAnOldCopyAndKeepItsNewOne) {
  update(first_, {Change::set_add("kept"), Change::set_add("removed")});
  const AgeingRing::Disks disks = ring_.copy_disks({third_});
  ring_.retire(first_);
  update(first_, {Change::set_remove("removed")});
  ring_.cut_off({third_});
  ring_.restore(disks);

  update(third_, {Change::set_add("new")});
  ring_.heal();
  ring_.pull_everywhere();

  EXPECT_EQ(got().entries, (Entries{{"kept"}, {"new"}}));
}

TEST_F(MarkedSets, ThatAreMadeAnewAfterTheirExpiryKeepTheAddsOfAPersistedSibling) {
  constexpr std::chrono::milliseconds kTtl = std::chrono::minutes(2);
  update(first_, {Change::set_add("a"), Change::expire(kTtl)});
  ring_.retire(first_);
  ring_.cut_off({third_});
  update(third_, {Change::persist()});
  ring_.pass(kTtl);

  update(first_, {Change::set_add("b")});
  ring_.heal();

  EXPECT_EQ(got().entries, (Entries{{"a"}, {"b"}}));
}

}  // namespace
}  // namespace ringkv::simulation
