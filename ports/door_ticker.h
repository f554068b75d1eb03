// Reduces the frequent ticks of the event loop to at most one tick per interval (`pause`).
#pragma once

#include <chrono>
#include <optional>

#include "base/time.h"

namespace ringkv {

struct DoorTick {
  Time now;
  // How long the node itself was stalled before this tick, or zero. This time must not count against a
  // client's timeouts.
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
  // If a tick is overdue by more than this, the node counts as having been stalled.
  static constexpr Duration kLateMax = std::chrono::seconds(2);

  Duration pause_;
  Time last_;
};

}  // namespace ringkv
