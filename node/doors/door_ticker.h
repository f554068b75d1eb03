// Turns the frequent ticks of the event loop into one check after each pause.
#pragma once

#include <chrono>
#include <optional>

#include "base/time.h"

namespace ringkv {

struct DoorTick {
  Time now;
  // How long the node itself has stood still before this tick, or zero. That time is not a client's fault.
  Duration stalled = {};

  bool was_stalled() const { return stalled > Duration(); }
};

class DoorTicker {
 public:
  static constexpr Duration kUsualPause = std::chrono::seconds(1);

  explicit DoorTicker(Duration pause) : pause_(pause) {}

  // Returns a tick if the pause has passed since the last one.
  std::optional<DoorTick> take_due(Time now) {
    if (now < last_ + pause_) return std::nullopt;
    const Duration gap = last_ == Time() ? Duration() : now - last_;
    last_ = now;
    return DoorTick{now, gap > pause_ + kLateMax ? gap : Duration()};
  }

 private:
  // A tick that comes later than this shows a stall.
  static constexpr Duration kLateMax = std::chrono::seconds(2);

  Duration pause_;
  Time last_;
};

}  // namespace ringkv
