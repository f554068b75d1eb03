#include "node/monitoring/bucket_sizes.h"

#include <gtest/gtest.h>

#include <vector>

namespace ringkv {
namespace {

double at_least(const std::vector<uint64_t>& rows, uint32_t ring_partitions) {
  BucketTotals totals;
  for (const uint64_t bytes : rows) {
    totals.copies.bytes += bytes;
    totals.squared_bytes += bytes * bytes;
  }
  return bytes_at_least(totals, {ring_partitions, static_cast<uint32_t>(rows.size())});
}

TEST(BucketSizes, AreExactIfAllPartitionsCount) { EXPECT_EQ(at_least({0, 5000, 7, 0}, 4), 5007); }

TEST(BucketSizes, AreExtrapolatedFromEvenRows) {
  EXPECT_EQ(at_least(std::vector<uint64_t>(16, 100), 64), 6400);
}

TEST(BucketSizes, AreNotExtrapolatedFromOneLargeGroup) {
  std::vector<uint64_t> rows(16, 1);
  rows.front() = 9985;

  EXPECT_EQ(at_least(rows, 64), 10'000);
  EXPECT_EQ(at_least({10'000}, 64), 10'000);
}

TEST(BucketSizes, NeedEachPartitionExactlyOnceForTheSumOfFirstOwners) {
  EXPECT_TRUE(covers_each_partition_once(4, 1 + 4 + 9 + 16, 4));
  EXPECT_FALSE(covers_each_partition_once(4, 1 + 4 + 4 + 16, 4));
  EXPECT_FALSE(covers_each_partition_once(0, 0, 1));
}

}  // namespace
}  // namespace ringkv
