#include "base/statistics/metrics.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

TEST(DurationHistogram, ADurationCountsForEveryBoundThatItDoesNotExceed) {
  DurationHistogram durations;
  for (const int microseconds : {-5, 100, 101, 10'000'000, 10'000'001}) durations.add(Duration(microseconds));

  const std::vector<uint64_t> expected = {2, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 4, 5};
  EXPECT_EQ(durations.cumulative_counts(), expected);
  EXPECT_EQ(durations.sum_us(), 20'000'202U);
}

TEST(Metrics, TheFlatViewHasCountersAndGaugesUnderTheirStatisticsNames) {
  Metrics metrics;
  metrics.gauge("store.keys", 3, "Keys.");
  metrics.counter("request.count", 4, "Requests.").label({{"op", "put"}}, "put.count");
  metrics.histogram("request.duration", {{"op", "put"}}, DurationHistogram(), "Latency.");

  const std::map<std::string, double> expected = {{"put.count", 4}, {"store.keys", 3}};
  EXPECT_EQ(metrics.statistics(), expected);
  ASSERT_EQ(metrics.all().size(), 3U);
  EXPECT_EQ(metrics.all()[1].kind, MetricKind::kCounter);
  EXPECT_EQ(metrics.all()[2].buckets.size(), DurationHistogram::kBoundsUs.size() + 1);
}

}  // namespace
}  // namespace ringkv
