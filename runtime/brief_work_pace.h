// Decides whether the loop may do brief work itself, from how such work has gone on any thread.
#pragma once

#include <algorithm>
#include <chrono>

#include "base/environment/executor.h"
#include "base/time.h"

namespace ringkv {

class BriefWorkPace {
 public:
  // A disk that is slow to write gets no sync from the loop either.
  bool allows(BriefWork kind, Time now) const {
    return writes_.is_quick(now) && (kind == BriefWork::kWrite || syncs_.is_quick(now));
  }

  void note(BriefWork kind, Duration took, Time now) {
    Pace& pace = kind == BriefWork::kWrite ? writes_ : syncs_;
    pace.average += (std::min(took, kSampleFactorMax * pace.average_max) - pace.average) / kAveragedOver;
    if (took > kSlow) pace.pause_until(now + std::min(took * kPauseFactor, kPauseMax));
  }

  // Something has arrived during a sync. It had to wait if the loop made that sync.
  void note_arrival_during_sync(Time now) { syncs_.pause_until(now + kPauseAfterArrival); }

 private:
  static constexpr int kAveragedOver = 8;
  // A busy machine preempts a write now and then. One such write must not pass for a slow disk.
  static constexpr int kSampleFactorMax = 4;
  // One slow piece of work causes a pause. A disk that hangs now and then thus takes little of the loop's
  // time.
  static constexpr Duration kSlow = std::chrono::milliseconds(20);
  static constexpr int kPauseFactor = 20;
  static constexpr Duration kPauseMax = std::chrono::minutes(1);
  static constexpr Duration kPauseAfterArrival = std::chrono::milliseconds(100);

  struct Pace {
    bool is_quick(Time now) const { return now >= paused_until && average <= average_max; }
    void pause_until(Time time) { paused_until = std::max(paused_until, time); }

    Duration average_max;
    Duration average{};
    Time paused_until{};
  };

  Pace writes_{.average_max = std::chrono::microseconds(250)};
  Pace syncs_{.average_max = std::chrono::microseconds(500)};
};

}  // namespace ringkv
