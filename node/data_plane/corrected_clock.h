// The time by which a node's data plane works. Its wall clock is the cluster's if this machine's is wrong. It
// runs on by monotonic time between two corrections, so nothing is judged by a clock that has just jumped.
#pragma once

#include <cstdint>

#include "base/environment/log.h"
#include "base/time.h"

namespace ringkv {

class CorrectedClock {
 public:
  CorrectedClock(const Clock& clock, Log& log)
      : clock_(clock), log_(log), corrected_{clock.now(), clock.wall_now()} {}

  // Takes what gossip/cluster_clock.h has found, and logs when that changes.
  Moment correct(int64_t correction_micros, Duration doubt);

  Moment moment() const {
    const Time now = clock_.now();
    return {now, corrected_.wall_now + static_cast<WallMicros>((now - corrected_.now).count())};
  }

 private:
  const Clock& clock_;
  Log& log_;
  Moment corrected_;
  int64_t correction_micros_ = 0;
  Duration doubt_{};
};

}  // namespace ringkv
