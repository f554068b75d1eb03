// The request rates of the last 15 minutes. Each node keeps its own samples, and the node that is asked for
// /v1/history merges those of all members.
//
// An interval ends when the wall clock reaches a multiple of its length, so the members' intervals coincide.
// A report only says how long ago that was, so a member with a wrong clock is off by half an interval at
// most.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/time.h"
#include "ports/request_counts.h"

namespace ringkv {

inline constexpr std::chrono::seconds kHistoryInterval{5};
inline constexpr size_t kHistorySamplesMax = 180;

class RequestHistory {
 public:
  explicit RequestHistory(const RequestCounts& counts) : counts_(counts) {}

  // Takes a sample if an interval has ended.
  void on_tick(Moment moment);
  // The report leaves the disk figures unset.
  HistoryReport report(Moment moment);

 private:
  const RequestCounts& counts_;
  std::optional<uint64_t> interval_;  // the number of the current interval, counted from 1970
  Time interval_began_at_;
  HistorySample totals_ = counts_.totals();  // at the start of the current interval
  std::deque<HistorySample> samples_;
};

struct MergedHistory {
  std::vector<HistorySample> samples;   // the sums, oldest first
  uint64_t end_ms = 0;                  // when the last sample ended, since 1970
  std::vector<uint64_t> last_requests;  // each report's share of the last sample
};

// `asked_at` is when the reports were asked for. The result ends with the last interval that all reports have
// completed.
MergedHistory merge_histories(const std::vector<HistoryReport>& reports, WallMicros asked_at);

// Interpolates within a bucket, as Prometheus does. Returns nothing for a sample without requests.
std::optional<uint64_t> duration_quantile_us(const HistorySample& sample, double quantile);

}  // namespace ringkv
