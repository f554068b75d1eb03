// Only a caller that asks for a large value pays for it.
#include <gtest/gtest.h>

#include <vector>

#include "tests/storage/support/large_values.h"

namespace ringkv {
namespace {

constexpr size_t kLargeBytes = size_t{256} << 10;
constexpr uint64_t kPageBytesMax = 100'000;

// The keys "m00" to "m19" are small. Large values lie directly before and behind them, in the last level and
// in several files of level 0.
class RocksdbLargeValues : public OnMeteredDisk {
 protected:
  RocksdbLargeValues() {
    for (int i = 0; i < 20; ++i) page_[cat("m", i / 10, i % 10)] = large_value(i, 100);
    all_ = page_;
    put_all(*engine_, page_);
    for (int file = 0; file < 4; ++file) {
      const Contents large = {{cat("l", file), large_value(100 + file, kLargeBytes)},
                              {cat("n", file), large_value(200 + file, kLargeBytes)}};
      put_flushed(*engine_, large);
      all_.insert(large.begin(), large.end());
      if (file > 0) continue;
      EXPECT_TRUE(engine_->reclaim(Family::kData, "", above_all_keys()).ok());
    }
    reopen();
  }

  std::unique_ptr<Cursor> walk(bool reverse, std::string_view lower = "", std::string_view upper = "") {
    return reverse ? engine_->seek_back(Family::kData, lower, upper, Caching::kOff)
                   : engine_->seek(Family::kData, lower, upper);
  }

  Contents page_;
  Contents all_;
};

// The upper bound is the key of a large value.
TEST_F(RocksdbLargeValues, ARangeReadsNoneOfItsNeighbours) {
  for (const bool reverse : {false, true}) {
    EXPECT_LT(bytes_read_by([&] { EXPECT_TRUE(rest_of(*walk(reverse, "m", "n0")) == page_); }),
              kPageBytesMax);
  }
}

TEST_F(RocksdbLargeValues, AWalkReadsEachOfThemOnce) {
  for (const bool reverse : {false, true}) {
    EXPECT_LT(bytes_read_by([&] { EXPECT_TRUE(rest_of(*walk(reverse)) == all_); }),
              8 * kLargeBytes + kPageBytesMax);
  }
}

TEST_F(RocksdbLargeValues, AWalkThatOnlyPeeksReadsNoneOfThem) {
  std::vector<std::string> keys;
  for (const auto& [key, value] : all_) keys.push_back(key);
  for (const bool reverse : {false, true}) {
    std::vector<std::string> seen;
    const auto peek_at_all = [&] {
      const auto cursor = walk(reverse, "l0");
      for (; const auto key = cursor->peek(); cursor->next())
        seen.emplace(reverse ? seen.begin() : seen.end(), *key);
      EXPECT_TRUE(cursor->status().ok());
    };
    EXPECT_LT(bytes_read_by(peek_at_all), kPageBytesMax);
    EXPECT_EQ(seen, keys);
  }
}

TEST_F(RocksdbLargeValues, ACursorSkipsFromOneToAnotherAndReadsOnlyTheLast) {
  const auto skip_twice = [&] {
    const auto cursor = walk(false);
    cursor->skip_to("n");
    EXPECT_EQ(cursor->peek(), "n0");
    EXPECT_TRUE(cursor->status().ok());
    cursor->skip_to("n2");
    ASSERT_TRUE(cursor->valid());
    EXPECT_TRUE(cursor->value() == all_["n2"]);
  };
  EXPECT_LT(bytes_read_by(skip_twice), kLargeBytes + kPageBytesMax);
}

TEST_F(RocksdbLargeValues, ACursorReadsAValueAsItWasWhenTheWalkBegan) {
  for (const bool reverse : {false, true}) {
    const auto cursor = walk(reverse);
    const Contents before = all_;
    for (const char* key : {"l0", "n2", "n3"}) all_[key] = large_value(reverse ? 1 : 2);
    put_all(*engine_, all_);
    ASSERT_TRUE(engine_->reclaim(Family::kData, "", above_all_keys()).ok());
    EXPECT_TRUE(rest_of(*cursor) == before);
  }
}

TEST_F(RocksdbLargeValues, AWalkNeitherShowsNorReadsThoseOfAnErasedRange) {
  erase_range("l", "m");
  erase_range("n1", "o");
  Contents left = page_;
  left["n0"] = all_["n0"];
  for (int flushed = 0; flushed < 2; ++flushed) {
    for (const bool reverse : {false, true}) {
      EXPECT_LT(bytes_read_by([&] { EXPECT_TRUE(rest_of(*walk(reverse)) == left); }),
                kLargeBytes + kPageBytesMax);
    }
    ASSERT_TRUE(engine_->flush().ok());
  }
}

TEST_F(RocksdbLargeValues, TheLoopNeverWaitsForOneAndFindsItOnceItIsCached) {
  std::string value;
  ASSERT_EQ(*engine_->get(Family::kData, "m00", value), Lookup::kFound);  // Its block has the key "l0" too.
  const auto miss = [&] { EXPECT_EQ(*engine_->get_cached(Family::kData, "l0", value), Lookup::kWouldBlock); };
  EXPECT_EQ(bytes_read_by(miss), 0U);

  ASSERT_EQ(*engine_->get(Family::kData, "l0", value), Lookup::kFound);
  EXPECT_EQ(*engine_->get_cached(Family::kData, "l0", value), Lookup::kFound);
  EXPECT_TRUE(value == all_["l0"]);
  EXPECT_GT(engine_->statistics()["block_cache_bytes"], kLargeBytes);
}

TEST_F(RocksdbLargeValues, AFileThatCannotBeOpenedEndsAWalkWithItsError) {
  disk_->refuses_blob_files = true;
  for (const bool reverse : {false, true}) {
    const auto cursor = walk(reverse);
    EXPECT_FALSE(cursor->valid());
    EXPECT_EQ(cursor->peek(), std::nullopt);
    EXPECT_EQ(cursor->status().code(), StatusCode::kUnavailable);
  }
}

}  // namespace
}  // namespace ringkv
