// Counts all slow and failed requests of the last 15 minutes, and logs one line for each minute that had any.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/environment/log.h"
#include "ports/slow/finished_request.h"
#include "ringkv/slow_requests.h"

namespace ringkv {

class SlowCounts {
 public:
  static constexpr Duration kSpan = std::chrono::minutes(15);

  explicit SlowCounts(Log& log) : log_(log) {}

  void add(const FinishedRequest& request, Time now);
  void on_tick(Time now);
  // Sets the report's clients and buckets.
  void fill(SlowReport& report) const;

 private:
  struct Counter {
    SlowCount count;
    uint64_t rank = 0;  // The request count, including those of names that this counter tracked earlier.
  };
  using Counters = std::vector<Counter>;  // at most 32

  // A minute begins with its first request.
  struct Minute {
    Time began_at;
    bool is_logged = false;
    std::map<StatusCode, uint64_t> codes = {};
    RequestTiming time_spent = {};
    Counters parties = {};
    Counters buckets = {};
  };

  static void count(Counters& counters, std::string_view name, bool has_failed);
  static std::string summary_of(const Minute& minute);
  std::vector<SlowCount> sums_of(Counters Minute::* counters) const;

  Log& log_;
  std::deque<Minute> minutes_;  // oldest first
};

}  // namespace ringkv
