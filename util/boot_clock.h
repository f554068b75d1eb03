// A monotonic clock that goes on while the machine is suspended, unlike std::chrono::steady_clock. All
// processes of a machine read the same time from it.
#pragma once

#include <time.h>

#include <chrono>

namespace ringkv {

struct BootClock {
  using duration = std::chrono::nanoseconds;
  using time_point = std::chrono::time_point<BootClock>;

  static time_point now() {
    timespec since_boot{};
    ::clock_gettime(CLOCK_BOOTTIME, &since_boot);
    return time_point(std::chrono::seconds(since_boot.tv_sec) + duration(since_boot.tv_nsec));
  }
};

using BootTime = BootClock::time_point;

}  // namespace ringkv
