#include "ports/bucket_counts.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "base/text.h"

namespace ringkv {
namespace {

class BucketCountsTest : public testing::Test {
 protected:
  using Series = std::map<std::string, double>;

  void read(const std::string& bucket) { counts_.count(counts_.slot_of(bucket), BucketCounts::kReads); }
  Series reads() const {
    Metrics metrics;
    counts_.add_to(metrics);
    Series series;
    for (const Metric& metric : metrics.all()) {
      if (metric.name == "ringkv_bucket_reads_total") series[metric.labels.at(0).second] = metric.value;
    }
    return series;
  }

  BucketCounts counts_;
};

TEST_F(BucketCountsTest, ANameThatIsNoBucketGetsNoSeries) {
  counts_.set_buckets({{.name = ""}, {.name = "carts"}});
  for (const char* name : {"", "carts", "cart", "(default)"}) read(name);
  EXPECT_EQ(reads(), (Series{{"(default)", 1}, {"(other)", 2}, {"carts", 1}}));
}

TEST_F(BucketCountsTest, BucketsBeyondTheBoundShareOneSeries) {
  std::vector<BucketDescription> buckets = {{.name = "z"}};
  counts_.set_buckets(buckets);
  for (int i = 0; i < 999; ++i) buckets.insert(buckets.begin(), {.name = cat("b", i)});
  counts_.set_buckets(buckets);
  for (const BucketDescription& bucket : buckets) read(bucket.name);
  EXPECT_EQ(reads().size(), 49U);
  EXPECT_EQ(reads().at("(other)"), 952);
  EXPECT_EQ(reads().at("z"), 1);
}

TEST_F(BucketCountsTest, ADroppedBucketLosesItsSeries) {
  counts_.set_buckets({{.name = "a"}, {.name = "b"}, {.name = "c"}});
  for (const char* name : {"a", "b", "c"}) read(name);
  counts_.set_buckets({{.name = "b", .generation = 7}, {.name = "c"}, {.name = "d"}});
  EXPECT_EQ(reads(), (Series{{"(other)", 0}, {"b", 0}, {"c", 1}, {"d", 0}}));
}

TEST_F(BucketCountsTest, ARateIsThatOfTheLastInterval) {
  const Time start = Time() + std::chrono::hours(1);
  counts_.on_tick(start);
  for (int i = 0; i < 10; ++i) read("none");
  counts_.on_tick(start + BucketCounts::kRateInterval);
  EXPECT_EQ(counts_.rates(BucketCounts::kOtherSlot), (BucketCounts::Rates{2, 0, 0}));
  counts_.on_tick(start + 2 * BucketCounts::kRateInterval);
  EXPECT_EQ(counts_.rates(BucketCounts::kOtherSlot), BucketCounts::Rates());
}

}  // namespace
}  // namespace ringkv
