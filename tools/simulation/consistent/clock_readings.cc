#include "tools/simulation/consistent/clock_readings.h"

#include <algorithm>
#include <limits>

namespace ringkv::simulation {

size_t ClockReadings::last_before(Step step) const {
  const auto later =
      std::upper_bound(readings_.begin(), readings_.end(), step,
                       [](Step wanted, const Reading& reading) { return wanted < reading.at; });
  return later == readings_.begin() ? 0 : static_cast<size_t>(later - readings_.begin()) - 1;
}

ClockReadings::Reading ClockReadings::between(Step from, Step until) const {
  Reading extremes{.earliest_ms = std::numeric_limits<uint64_t>::max()};
  const size_t end = std::min(readings_.size(), last_before(until) + 2);
  for (size_t i = last_before(from); i < end; ++i) {
    extremes.earliest_ms = std::min(extremes.earliest_ms, readings_[i].earliest_ms);
    extremes.latest_ms = std::max(extremes.latest_ms, readings_[i].latest_ms);
    extremes.doubt_ms = std::max(extremes.doubt_ms, readings_[i].doubt_ms);
  }
  return extremes;
}

Step ClockReadings::first_reached(uint64_t time_ms, Step from) const {
  Step before = from;
  for (size_t i = last_before(from); i < readings_.size(); ++i) {
    if (readings_[i].latest_ms + kPrecisionMs >= time_ms) return before;
    before = std::max(from, readings_[i].at);
  }
  return kNever;
}

Step ClockReadings::passed_by_all(uint64_t time_ms, Step from, Step until) const {
  const size_t end = std::min(readings_.size(), last_before(until) + 2);
  for (size_t i = end; i > last_before(from); --i) {
    if (readings_[i - 1].earliest_ms < time_ms + kPrecisionMs)
      return i == readings_.size() ? kNever : readings_[i].at;
  }
  return from;
}

}  // namespace ringkv::simulation
