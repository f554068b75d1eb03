// How long a node's answers take, as a number: the 95th percentile of its last 64. What was before counts for
// nothing, so that neither a slow start nor a time of load hides a pause that comes after it.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>

#include "base/time.h"

namespace ringkv {

class LatencyEstimate {
 public:
  void add(Duration sample) {
    samples_[count_++ % kSamples] = sample;
    if (count_ >= kComputedEvery && count_ % kComputedEvery != 0) return;
    const size_t known = std::min<uint64_t>(count_, kSamples);
    const size_t rank = std::min(kRank, 1 + known / 8);  // of few, too, one slow answer isn't the rule
    std::array<Duration, kRank> longest;
    std::partial_sort_copy(samples_.begin(), samples_.begin() + known, longest.begin(), longest.end(),
                           std::greater<>());
    p95_ = longest[rank - 1];
  }

  Duration p95() const { return p95_; }  // zero: nothing was measured yet

 private:
  static constexpr size_t kSamples = 64;
  static constexpr size_t kRank = kSamples / 20;  // from the longest
  static constexpr uint64_t kComputedEvery = 16;  // samples

  Duration p95_{};
  uint64_t count_ = 0;
  std::array<Duration, kSamples> samples_{};
};

}  // namespace ringkv
