// The round trip to another machine, as timeouts and the choice of owners use it.
#pragma once

#include <algorithm>
#include <chrono>

#include "base/time.h"

namespace ringkv {

// A peer is far if its fastest answer takes longer than this.
inline constexpr Duration kNearRoundTripMax = std::chrono::milliseconds(5);
// The longest round trip that is supported. A longer one counts as this.
inline constexpr Duration kRoundTripMax = std::chrono::milliseconds(300);

// Returns zero for a near peer. Other times are rounded up to 10 ms, so that they seldom change and peers at
// about the same distance compare equal.
constexpr Duration rounded_round_trip(Duration fastest) {
  constexpr Duration kStep = std::chrono::milliseconds(10);
  if (fastest <= kNearRoundTripMax) return Duration::zero();
  return (std::min(fastest, kRoundTripMax) + kStep - Duration(1)) / kStep * kStep;
}

}  // namespace ringkv
