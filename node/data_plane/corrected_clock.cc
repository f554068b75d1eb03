#include "node/data_plane/corrected_clock.h"

#include <chrono>
#include <string>

#include "base/text.h"

namespace ringkv {

Moment CorrectedClock::correct(int64_t correction_micros, Duration doubt) {
  if ((correction_micros != 0) != (correction_micros_ != 0)) {
    log_.warning("node", correction_micros == 0
                             ? std::string("this machine's clock agrees with the other members' again")
                             : cat("this machine's clock is off by ", -correction_micros / 1'000'000,
                                   " s from the other members' clocks. This node uses the cluster's time "
                                   "instead; correct the clock"));
  }
  if (doubt > Duration::zero() && doubt_ == Duration::zero()) {
    log_.warning("node",
                 cat("half of the reachable members' clocks are ", doubt / std::chrono::seconds(1),
                     " s ahead of the others, so values with a TTL may expire that much later; correct the "
                     "wrong clocks"));
  }
  correction_micros_ = correction_micros;
  doubt_ = doubt;
  corrected_ = {clock_.now(), clock_.wall_now() + static_cast<WallMicros>(correction_micros)};
  return corrected_;
}

}  // namespace ringkv
