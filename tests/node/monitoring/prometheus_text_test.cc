#include "node/monitoring/prometheus_text.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>

namespace ringkv {
namespace {

TEST(PrometheusText, DescribesAFamilyOnceAndEscapesItsLabels) {
  Metrics metrics;
  metrics.counter("a_total", 12'000'000'000, "Things.").labels = {{"x", "1"}, {"y", "a\"b\\c\n"}};
  metrics.counter("a_total", 0, "Things.").labels = {{"x", "2"}, {"y", ""}};
  metrics.gauge("b", 0, "A level.").value = 0.25;

  EXPECT_EQ(prometheus_text(metrics), R"(# HELP a_total Things.
# TYPE a_total counter
a_total{x="1",y="a\"b\\c\n"} 12000000000
a_total{x="2",y=""} 0
# HELP b A level.
# TYPE b gauge
b 0.25
)");
}

TEST(PrometheusText, WritesAHistogramInSecondsWithCumulativeBuckets) {
  DurationHistogram durations;
  durations.add(std::chrono::microseconds(250));
  durations.add(std::chrono::seconds(11));
  Metrics metrics;
  metrics.histogram("d", {{"op", "get"}}, durations, "Times.");

  const std::string text = prometheus_text(metrics);

  EXPECT_TRUE(text.starts_with(R"(# HELP d Times.
# TYPE d histogram
d_bucket{op="get",le="0.0001"} 0
d_bucket{op="get",le="0.00025"} 1
)")) << text;
  EXPECT_TRUE(text.ends_with(R"(d_bucket{op="get",le="10"} 1
d_bucket{op="get",le="+Inf"} 2
d_sum{op="get"} 11.00025
d_count{op="get"} 2
)")) << text;
}

}  // namespace
}  // namespace ringkv
