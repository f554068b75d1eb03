// Decides whether the loop may do brief work itself, from how long such work has taken on any thread.
#pragma once

#include <algorithm>
#include <chrono>

#include "base/time.h"

namespace ringkv {

class BriefWorkPace {
 public:
  bool is_quick(Time now) const { return now >= paused_until_ && average_ <= kAverageMax; }

  void note(Duration took, Time now) {
    average_ += (std::min(took, kSampleMax) - average_) / kAveragedOver;
    if (took > kSlow) paused_until_ = now + std::min(took * kPauseFactor, kPauseMax);
  }

 private:
  static constexpr Duration kAverageMax = std::chrono::microseconds(250);
  static constexpr int kAveragedOver = 8;
  // A busy machine preempts a write now and then. One such write must not pass for a slow disk.
  static constexpr Duration kSampleMax = 4 * kAverageMax;
  // One slow piece of work causes a pause. A disk that hangs now and then thus takes little of the loop's
  // time.
  static constexpr Duration kSlow = std::chrono::milliseconds(20);
  static constexpr int kPauseFactor = 20;
  static constexpr Duration kPauseMax = std::chrono::minutes(1);

  Duration average_{};
  Time paused_until_;
};

}  // namespace ringkv
