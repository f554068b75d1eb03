// The figures of a node, each with a type and a description. Every part adds its own to a Metrics object when
// it is asked. `kvctl stats` shows them as a flat map, which statistics() makes.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"

namespace ringkv {

// Counts durations in fixed buckets. Unlike quantiles, such counts can be added up across nodes.
class DurationHistogram {
 public:
  // The upper bounds of the buckets in microseconds. One more bucket takes all longer durations.
  static constexpr std::array<uint64_t, 16> kBoundsUs = {
      100,    250,     500,     1'000,   2'500,     5'000,     10'000,    25'000,
      50'000, 100'000, 250'000, 500'000, 1'000'000, 2'500'000, 5'000'000, 10'000'000};

  void add(Duration duration);
  void add_instant(uint64_t count) { counts_.front() += count; }

  // For each bound, how many durations were at most that long. The last entry counts all.
  std::vector<uint64_t> cumulative_counts() const;
  // For each bucket, how many durations fell into it.
  const std::array<uint64_t, kBoundsUs.size() + 1>& counts() const { return counts_; }
  uint64_t sum_us() const { return sum_us_; }

 private:
  std::array<uint64_t, kBoundsUs.size() + 1> counts_{};
  uint64_t sum_us_ = 0;
};

enum class MetricKind : uint8_t {
  kCounter,    // only grows, but may start again at zero when the store is reopened
  kGauge,      // a present value
  kHistogram,  // of durations
};

using MetricLabels = std::vector<std::pair<std::string, std::string>>;

// Metrics of one name have the same kind and help, and differ in their labels.
struct Metric {
  std::string name;
  MetricKind kind = MetricKind::kGauge;
  std::string_view help;  // a string literal
  MetricLabels labels = {};
  double value = 0;                    // of a histogram: the sum of its durations in microseconds
  std::vector<uint64_t> buckets = {};  // of a histogram: DurationHistogram::cumulative_counts()
  std::string statistic = {};          // its name in `kvctl stats`; empty: it isn't shown there

  // The flat map has no labels, so a labelled metric needs a name of its own there.
  void label(MetricLabels given, std::string statistic_name) {
    labels = std::move(given);
    statistic = std::move(statistic_name);
  }
};

class Metrics {
 public:
  Metric& counter(const std::string& name, uint64_t value, std::string_view help);
  Metric& gauge(const std::string& name, uint64_t value, std::string_view help);
  void histogram(const std::string& name, MetricLabels labels, const DurationHistogram& durations,
                 std::string_view help);

  const std::deque<Metric>& all() const { return metrics_; }

  // The counters and gauges by name: the Statistics of ringkv/admin.h.
  std::map<std::string, double> statistics() const;

 private:
  Metric& add(const std::string& name, MetricKind kind, uint64_t value, std::string_view help);

  std::deque<Metric> metrics_;
};

}  // namespace ringkv
