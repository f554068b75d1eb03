#include "node/monitoring/bucket_census.h"

#include <gtest/gtest.h>

#include <numeric>
#include <string>
#include <vector>

#include "base/text.h"
#include "storage/engine/memory_engine.h"
#include "storage/merkle/leaf_sums.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

class BucketCensusTest : public testing::Test {
 protected:
  static constexpr uint32_t kPartitions = 16;

  // A tombstone has no `content_bytes`. Records of one `group` lie in one leaf.
  void store(const std::string& bucket, const std::string& group, uint64_t expires_at_ms = 0,
             uint64_t content_bytes = 10) {
    const Token token = token_of(sha1_of(group));
    const Version version{
        .dot = {{NodeId{1}, Boot{1}}, 1}, .time = 1, .expires_at_ms = expires_at_ms, .value = "v"};
    std::string bytes;
    encode_record(stamped({}, {.version = version, .context = {}}, Conflict::kSiblings), {}, content_bytes,
                  bytes);
    const auto batch = engine_.new_batch();
    const std::string key = storage_key(token, bucket, cat(++records_));
    batch->put(Family::kData, key, bytes);
    ASSERT_TRUE(engine_.write(*batch, false).ok());
    Leaf leaf = leaves_.at(leaf_of(token, kPartitions));
    add_stored_record(key, bytes, leaf);
    leaves_.set(leaf_of(token, kPartitions), leaf);
  }
  BucketCensus census(CensusBounds bounds, uint32_t partitions = kPartitions) {
    std::vector<Partition> counted(partitions);
    std::iota(counted.begin(), counted.end(), 0);
    return *take_census(engine_, plan_census(leaves_, counted, bounds), /*now_ms=*/100);
  }

  MemoryDisk disk_;
  MemoryEngine engine_{disk_};
  LeafTable leaves_{kPartitions};
  int records_ = 0;
};

TEST_F(BucketCensusTest, ASmallStoreIsCountedExactly) {
  for (int i = 0; i < 100; ++i) store("a", cat(i));
  store("b", "expired", 100);
  store("b", "expires", 200);
  const BucketCensus all = census({});
  EXPECT_FALSE(all.is_estimate);
  EXPECT_EQ(all.sizes.at("a").keys, 100);
  EXPECT_EQ(all.sizes.at("a").bytes, 1000);
  EXPECT_EQ(all.sizes.at("b").keys, 1);
  EXPECT_EQ(all.first_expiry_ms, 200U);
  EXPECT_NEAR(census({}, kPartitions / 2).sizes.at("a").keys, 50, 15);
}

TEST_F(BucketCensusTest, ASampleGivesALargeGroupItsWeight) {
  for (int i = 0; i < 3000; ++i) {
    store("spread", cat(i));
    store("group", "one");
    store("expired", cat("e", i), 1);
    store("deleted", cat(i), 1, /*content_bytes=*/0);
  }
  for (const CensusBounds bounds : {CensusBounds{.records = 4000}, CensusBounds{.bytes = 10'000}}) {
    const BucketCensus sample = census(bounds);
    EXPECT_TRUE(sample.is_estimate);
    EXPECT_NEAR(sample.sizes.at("spread").keys, 3000, 600);
    EXPECT_NEAR(sample.sizes.at("group").bytes, 30'000, 6000);
    EXPECT_FALSE(sample.sizes.contains("expired"));
  }
}

TEST_F(BucketCensusTest, ASampleFindsAFewLargeValuesAmongManySmallOnes) {
  for (int i = 0; i < 10'000; ++i) store("small", cat(i));
  for (int i = 0; i < 2; ++i) store("large", cat("large", i), 0, /*content_bytes=*/500'000);
  BucketCensus sample = census({.records = 9000});
  EXPECT_TRUE(sample.is_estimate);
  EXPECT_NEAR(sample.sizes["small"].bytes, 100'000, 5000);
  EXPECT_NEAR(sample.sizes["large"].bytes, 1'000'000, 5000);
}

TEST_F(BucketCensusTest, AFewHitsOfASampleDoNotEnlargeASmallBucket) {
  for (int i = 0; i < 10'000; ++i) store("large", cat(i));
  for (int i = 0; i < 200; ++i) store(cat("small", i % 100), cat("s", i));
  BucketCensus sample = census({.records = 9000});
  int overestimated = 0;
  for (int i = 0; i < 100; ++i) {
    EXPECT_LE(sample.bytes_at_least(cat("small", i), 1), 20) << i;
    if (sample.sizes[cat("small", i)].bytes > 40) ++overestimated;
  }
  EXPECT_GT(overestimated, 0);
  EXPECT_NEAR(sample.bytes_at_least("large", 1), 100'000, 3000);
  EXPECT_EQ(census({}).bytes_at_least("small0", 1), 20);
}

TEST_F(BucketCensusTest, OneGroupSaysNothingAboutThePartitionsOfOtherNodes) {
  for (int i = 0; i < 3000; ++i) {
    store("spread", cat(i));
    store("group", "one");
  }
  EXPECT_EQ(census({}).bytes_at_least("group", 0.2), 30'000);
  EXPECT_NEAR(census({}).bytes_at_least("spread", 0.2), 145'000, 5000);
  EXPECT_NEAR(census({.records = 4000}).bytes_at_least("group", 0.2), 27'000, 3000);
  EXPECT_NEAR(census({.records = 4000}).bytes_at_least("spread", 0.2), 135'000, 15'000);
}

TEST_F(BucketCensusTest, ManyTombstonesHideNoBucket) {
  for (int i = 0; i < 20'000; ++i) store("deleted", cat(i), 1, /*content_bytes=*/0);
  for (int i = 0; i < 800; ++i) store(cat("b", i % 8), cat("group", i % 8));
  BucketCensus sample = census({.records = 4000});
  for (int i = 0; i < 8; ++i) EXPECT_NEAR(sample.sizes[cat("b", i)].bytes, 1000, 200) << i;
}

}  // namespace
}  // namespace ringkv
