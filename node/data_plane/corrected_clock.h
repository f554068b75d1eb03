// The clock of a node's data plane. It uses the cluster's wall time if this machine's clock is wrong. Between
// two corrections it advances by monotonic time, so no decision uses a clock that has just jumped.
#pragma once

#include <cstdint>

#include "base/environment/log.h"
#include "base/time.h"

namespace ringkv {

class CorrectedClock {
 public:
  CorrectedClock(const Clock& clock, Log& log)
      : clock_(clock), log_(log), corrected_{clock.now(), clock.wall_now()} {}

  // Applies the correction and the doubt that gossip/cluster_clock.h has computed. Logs when a correction
  // begins or ends, and when doubt arises.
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
