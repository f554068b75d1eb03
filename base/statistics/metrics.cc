#include "base/statistics/metrics.h"

#include <algorithm>
#include <numeric>

namespace ringkv {

void DurationHistogram::add(Duration duration) {
  const auto microseconds = static_cast<uint64_t>(std::max(duration, Duration::zero()).count());
  ++counts_[std::lower_bound(kBoundsUs.begin(), kBoundsUs.end(), microseconds) - kBoundsUs.begin()];
  sum_us_ += microseconds;
}

std::vector<uint64_t> DurationHistogram::cumulative_counts() const {
  std::vector<uint64_t> counts(counts_.size());
  std::partial_sum(counts_.begin(), counts_.end(), counts.begin());
  return counts;
}

Metric& Metrics::add(const std::string& name, MetricKind kind, uint64_t value, std::string_view help) {
  return metrics_.emplace_back(Metric{
      .name = name, .kind = kind, .help = help, .value = static_cast<double>(value), .statistic = name});
}

Metric& Metrics::counter(const std::string& name, uint64_t value, std::string_view help) {
  return add(name, MetricKind::kCounter, value, help);
}

Metric& Metrics::gauge(const std::string& name, uint64_t value, std::string_view help) {
  return add(name, MetricKind::kGauge, value, help);
}

void Metrics::histogram(const std::string& name, MetricLabels labels, const DurationHistogram& durations,
                        std::string_view help) {
  Metric& metric = add(name, MetricKind::kHistogram, durations.sum_us(), help);
  metric.buckets = durations.cumulative_counts();
  metric.label(std::move(labels), "");
}

std::map<std::string, double> Metrics::statistics() const {
  std::map<std::string, double> statistics;
  for (const Metric& metric : metrics_) {
    if (!metric.statistic.empty()) statistics[metric.statistic] = metric.value;
  }
  return statistics;
}

}  // namespace ringkv
