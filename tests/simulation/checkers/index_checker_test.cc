#include "tools/simulation/checkers/index_checker.h"

#include <gtest/gtest.h>

namespace ringkv::simulation {
namespace {

// Key k has the status 'a' and the rank 1. The page asks for that status between steps 10 and 20.
class IndexChecker : public testing::Test {
 protected:
  static RowPage::Row row(int64_t rank, std::vector<size_t> shown = {}, const std::string& key = "k") {
    return {{'a', rank, 0, key}, std::move(shown)};
  }
  RowWrite& first() { return keys_["k"].writes.front(); }
  RowWrite& add(RowWrite write) { return keys_["k"].writes.emplace_back(std::move(write)); }
  std::string wrong_with(std::vector<RowPage::Row> rows) {
    page_.rows = std::move(rows);
    return check_index_page(page_, keys_).wrong.value_or("");
  }

  static constexpr const char* kLacksKey = "lacks key k, whose write 0 was acknowledged";
  RowKeys keys_ = {{"k", {.writes = {{RowFields{'a', 1}, 1, 2}}}}};
  RowPage page_{.equal = 'a', .invoked = 10, .completed = 20};
};

TEST_F(IndexChecker, DemandsAnAcknowledgedKey) {
  EXPECT_EQ(wrong_with({row(1, {0})}), "");
  EXPECT_EQ(wrong_with({}), kLacksKey);
  EXPECT_EQ(check_index_page(page_, keys_).keys_owed, 1U);
}

TEST_F(IndexChecker, ExcusesAWriteThatIsLateExcusedOrExpiring) {
  const RowWrite owed = first();
  first().acknowledged = 11;
  EXPECT_EQ(wrong_with({}), "");
  (first() = owed).is_owed = false;
  EXPECT_EQ(wrong_with({}), "");
  (first() = owed).may_have_expired = true;
  EXPECT_EQ(wrong_with({}), "");
}

TEST_F(IndexChecker, ExcusesAKeyOnlyIfAnotherWriteMayHaveTakenItAway) {
  RowWrite& later = add({RowFields{'b', 1}, 15});
  EXPECT_EQ(wrong_with({}), "");

  later.has_failed = true;
  EXPECT_EQ(wrong_with({}), kLacksKey);
  later = {RowFields{'b', 1}, 21};
  EXPECT_EQ(wrong_with({}), kLacksKey);
  later = {.fields = RowFields{'b', 1}, .invoked = 15, .is_sibling = true};
  EXPECT_EQ(wrong_with({}), kLacksKey);
}

TEST_F(IndexChecker, DemandsAKeyThatMovesWithinThePage) {
  add({RowFields{'a', 2}, 15});

  EXPECT_EQ(wrong_with({}), kLacksKey);
  EXPECT_EQ(wrong_with({row(2, {1})}), "");
  page_.end = row(1).position;
  EXPECT_EQ(wrong_with({}), "");
}

TEST_F(IndexChecker, GoesByBoundsAndCursorsInBothDirections) {
  page_.until = 1;
  EXPECT_EQ(wrong_with({}), "");
  EXPECT_EQ(wrong_with({row(1)}), "lists key k outside its bounds");
  page_.until = 2;
  page_.from = 1;
  EXPECT_EQ(wrong_with({}), kLacksKey);

  page_.after = row(1, {}, "j").position;
  EXPECT_EQ(wrong_with({}), kLacksKey);
  page_.reverse = true;
  EXPECT_EQ(wrong_with({}), "");
  page_.end = page_.after;
  EXPECT_EQ(wrong_with({}), "doesn't advance the cursor");
}

TEST_F(IndexChecker, FindsRowsOutOfOrderOrAboveTheLimit) {
  add({.fields = RowFields{'a', 2}, .invoked = 3, .acknowledged = 4, .is_sibling = true});

  EXPECT_EQ(wrong_with({row(1), row(2)}), "");
  EXPECT_EQ(wrong_with({row(2), row(1)}), "lists key k after key k");
  EXPECT_EQ(wrong_with({row(1), row(1)}), "lists key k after key k");
  page_.limit = 1;
  EXPECT_EQ(wrong_with({row(1), row(2)}), "has 2 rows, and its limit is 1");
}

TEST_F(IndexChecker, FindsAStaleRow) {
  add({.fields = std::nullopt, .invoked = 3, .acknowledged = 4, .replaces = {0}});

  EXPECT_EQ(wrong_with({}), "");
  EXPECT_EQ(wrong_with({row(1, {0})}), "shows write 0 of key k, which had been replaced");
  EXPECT_EQ(wrong_with({row(1)}), "lists key k at a position that none of its values has");
}

TEST_F(IndexChecker, FindsARowThatNoGetCouldReturn) {
  EXPECT_EQ(wrong_with({row(2, {0})}), "lists key k at a position that none of its values has");
  EXPECT_EQ(wrong_with({row(1, {0, 1})}), "shows write 1 of key k, which nobody had made");
  EXPECT_EQ(wrong_with({row(1, {}, "j")}), "lists key j, which nobody has written");
  first().must_have_expired = true;
  EXPECT_EQ(wrong_with({row(1, {0})}), "shows write 0 of key k, which had expired");
  first().has_failed = true;
  EXPECT_EQ(wrong_with({row(1, {0})}), "shows write 0 of key k, which had failed");
}

}  // namespace
}  // namespace ringkv::simulation
