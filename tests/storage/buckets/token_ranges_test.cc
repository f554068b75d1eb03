#include "storage/buckets/token_ranges.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "storage/engine/memory_engine.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

constexpr Token kLastToken = kAllTokens.last;

class RecordsInRanges : public testing::Test {
 protected:
  RecordsInRanges() {
    const std::unique_ptr<Batch> batch = engine_.new_batch();
    for (Token token = 0; token < 100; ++token) batch->put(Family::kData, storage_key(token, "b", "k"), "v");
    batch->put(Family::kData, storage_key(kLastToken, "b", "k"), "v");
    EXPECT_EQ(engine_.write(*batch, true), Status());
  }

  std::vector<Token> tokens(const TokenRanges& ranges, const std::string& lower = "",
                            const std::string& upper = "") {
    std::vector<Token> found;
    const std::unique_ptr<Cursor> cursor = seek_records(engine_, ranges, lower, upper);
    for (; cursor->valid(); cursor->next()) found.push_back(token_at(cursor->key()));
    EXPECT_EQ(cursor->status(), Status());
    return found;
  }

  MemoryDisk disk_;
  MemoryEngine engine_{disk_};
};

TEST(TokenRanges, JoinRangesThatTouchOrOverlap) {
  TokenRanges ranges;
  for (const TokenRange range : {TokenRange{0, 0}, {0, 3}, {4, 5}, {7, kLastToken}, {9, 9}})
    append_range(range, ranges);

  EXPECT_EQ(ranges, (TokenRanges{{0, 5}, {7, kLastToken}}));
  EXPECT_TRUE(contains_token(ranges, 5));
  EXPECT_FALSE(contains_token(ranges, 6));
}

TEST(TokenRanges, FormAUnion) {
  EXPECT_EQ(union_of({{0, 3}, {8, 9}}, {{2, 5}, {20, kLastToken}}),
            (TokenRanges{{0, 5}, {8, 9}, {20, kLastToken}}));
}

TEST(TokenRanges, CoverPartitionsAndLeavesExactly) {
  constexpr Token kLeaf = Token{1} << 55;

  EXPECT_EQ(tokens_of_partition(0, 1), kAllTokens);
  EXPECT_EQ(tokens_of_partition(1, 2), (TokenRange{Token{1} << 63, kLastToken}));
  EXPECT_EQ(whole_leaves({{5, 6}, {2 * kLeaf + 1, 3 * kLeaf}}, 2),
            (TokenRanges{{0, kLeaf - 1}, {2 * kLeaf, 4 * kLeaf - 1}}));
}

TEST_F(RecordsInRanges, AreFoundWithoutReadingTheOthers) {
  EXPECT_EQ(tokens({{3, 4}, {50, 50}, {200, 300}, {kLastToken, kLastToken}}),
            (std::vector<Token>{3, 4, 50, kLastToken}));
  EXPECT_EQ(disk_.records_read(), 6U);

  EXPECT_EQ(tokens({}), std::vector<Token>());
  EXPECT_EQ(disk_.records_read(), 6U);
}

TEST_F(RecordsInRanges, StayWithinTheBounds) {
  const TokenRanges ranges = {{3, 6}, {50, 52}, {70, 71}};

  EXPECT_EQ(tokens(ranges, storage_key(5, "b", "l"), position_before(52)), (std::vector<Token>{6, 50, 51}));
  EXPECT_EQ(tokens(ranges, position_before(7), position_before(50)), std::vector<Token>());
}

TEST_F(RecordsInRanges, EndWithTheErrorOfADamagedFile) {
  disk_.damage(Family::kData, storage_key(50, "", ""), storage_key(51, "", ""));
  const TokenRanges ranges = {{3, 3}, {50, 50}, {70, 70}};

  const std::unique_ptr<Cursor> cursor = seek_records(engine_, ranges, "", "");
  cursor->next();

  EXPECT_FALSE(cursor->valid());
  EXPECT_EQ(cursor->status().code(), StatusCode::kCorruption);
}

}  // namespace
}  // namespace ringkv
