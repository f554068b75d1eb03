// Notices times that a wrong clock has produced.
#pragma once

#include <cstdint>
#include <string>

#include "ringkv/whole_keys.h"

namespace ringkv::backup {

// Clocks that differ by less than this count as right.
inline constexpr uint64_t kClockToleranceMs = 60'000;

inline bool lies_in_future(uint64_t time_ms, uint64_t now_ms) { return time_ms > now_ms + kClockToleranceMs; }

// Returns a warning if this machine's clock differs from the cluster's, and otherwise an empty string.
std::string clock_warning(const SurveyedClock& cluster);

}  // namespace ringkv::backup
