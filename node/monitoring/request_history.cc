#include "node/monitoring/request_history.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

#include "base/statistics/metrics.h"

namespace ringkv {
namespace {

constexpr auto kHistoryIntervalUs = static_cast<uint64_t>(Duration(kHistoryInterval).count());
constexpr uint64_t kHistoryIntervalMs = kHistoryIntervalUs / 1000;

HistorySample growth_between(const HistorySample& before, HistorySample after) {
  after.requests -= before.requests;
  after.errors -= before.errors;
  after.gets -= before.gets;
  after.puts -= before.puts;
  for (size_t bucket = 0; bucket < before.durations.size(); ++bucket)
    after.durations[bucket] -= before.durations[bucket];
  while (!after.durations.empty() && after.durations.back() == 0) after.durations.pop_back();
  return after;
}

void add_sample(const HistorySample& sample, HistorySample& sum) {
  sum.requests += sample.requests;
  sum.errors += sample.errors;
  sum.gets += sample.gets;
  sum.puts += sample.puts;
  const size_t buckets = std::min(sample.durations.size(), DurationHistogram::kBoundsUs.size() + 1);
  sum.durations.resize(std::max(sum.durations.size(), buckets));
  for (size_t bucket = 0; bucket < buckets; ++bucket) sum.durations[bucket] += sample.durations[bucket];
}

// The end of the report's last sample, in intervals since 1970 by the asker's clock.
uint64_t last_interval_end(const HistoryReport& report, WallMicros asked_at) {
  const uint64_t asked_at_ms = asked_at / 1000;
  const uint64_t age_ms = std::min({report.age_ms, kHistoryIntervalMs, asked_at_ms});
  return (asked_at_ms - age_ms + kHistoryIntervalMs / 2) / kHistoryIntervalMs;
}

}  // namespace

void RequestHistory::on_tick(Moment moment) {
  const uint64_t interval = moment.wall_now / kHistoryIntervalUs;
  if (interval == interval_) return;
  const Time began_at = moment.now - Duration(moment.wall_now % kHistoryIntervalUs);
  const Duration passed = began_at - std::exchange(interval_began_at_, began_at);
  if (!std::exchange(interval_, interval)) return;

  HistorySample totals = counts_.totals();
  samples_.push_back(growth_between(totals_, totals));
  totals_ = std::move(totals);
  // The process may have stood still. Only monotonic time tells that from a jump of the wall clock.
  const int64_t intervals = (passed + Duration(kHistoryInterval) / 2) / kHistoryInterval;
  samples_.resize(samples_.size() +
                  static_cast<size_t>(std::clamp<int64_t>(intervals - 1, 0, kHistorySamplesMax)));
  while (samples_.size() > kHistorySamplesMax) samples_.pop_front();
}

HistoryReport RequestHistory::report(Moment moment) {
  on_tick(moment);
  return {.samples = {samples_.begin(), samples_.end()},
          .age_ms = static_cast<uint64_t>((moment.now - interval_began_at_) / std::chrono::milliseconds(1))};
}

MergedHistory merge_histories(const std::vector<HistoryReport>& reports, WallMicros asked_at) {
  uint64_t end = asked_at / kHistoryIntervalUs;
  for (const HistoryReport& report : reports) end = std::min(end, last_interval_end(report, asked_at));

  MergedHistory merged{.samples = {}, .end_ms = end * kHistoryIntervalMs, .last_requests = {}};
  for (const HistoryReport& report : reports) {
    const size_t too_new = std::min<size_t>(last_interval_end(report, asked_at) - end, report.samples.size());
    const size_t usable = report.samples.size() - too_new;
    const size_t taken = std::min(usable, kHistorySamplesMax);
    merged.samples.resize(std::max(merged.samples.size(), taken));
    for (size_t age = 0; age < taken; ++age)
      add_sample(report.samples[usable - 1 - age], merged.samples[age]);
    merged.last_requests.push_back(usable == 0 ? 0 : report.samples[usable - 1].requests);
  }
  std::reverse(merged.samples.begin(), merged.samples.end());
  return merged;
}

std::optional<uint64_t> duration_quantile_us(const HistorySample& sample, double quantile) {
  const auto& bounds = DurationHistogram::kBoundsUs;
  const uint64_t count = std::accumulate(sample.durations.begin(), sample.durations.end(), uint64_t{0});
  if (count == 0) return std::nullopt;
  double rank = quantile * static_cast<double>(count);
  for (size_t bucket = 0; bucket < std::min(sample.durations.size(), bounds.size()); ++bucket) {
    const auto within = static_cast<double>(sample.durations[bucket]);
    if (within > 0 && rank <= within) {
      const uint64_t lower = bucket == 0 ? 0 : bounds[bucket - 1];
      const auto width = static_cast<double>(bounds[bucket] - lower);
      return lower + static_cast<uint64_t>(std::llround(width * rank / within));
    }
    rank -= within;
  }
  return bounds.back();
}

}  // namespace ringkv
