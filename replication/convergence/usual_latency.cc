#include "replication/convergence/usual_latency.h"

#include <algorithm>
#include <bit>

namespace ringkv {

size_t UsualLatency::level_of(uint64_t requests_per_second) {
  return std::min<size_t>(std::bit_width(requests_per_second), kLevels - 1);
}

// A sample counts as at most twice the average, so that one stall doesn't raise it for minutes.
void UsualLatency::add(const LatencySample& sample) {
  uint64_t& average = p99_us_[level_of(sample.requests_per_second)];
  average = average == 0 ? sample.p99_us : (9 * average + std::min(sample.p99_us, 2 * average)) / 10;
}

std::optional<uint64_t> UsualLatency::p99_us(uint64_t requests_per_second) const {
  const size_t level = level_of(requests_per_second);
  for (size_t lighter = level + 1; lighter-- > 0;) {
    if (p99_us_[lighter] != 0) return p99_us_[lighter];
  }
  for (size_t heavier = level + 1; heavier < kLevels; ++heavier) {
    if (p99_us_[heavier] == 0) continue;
    return heavier == level + 1 ? p99_us_[heavier] : std::min(p99_us_[heavier], kLightLoadUs);
  }
  return std::nullopt;
}

}  // namespace ringkv
