// What runs on a loop: the real one (runtime/asio_runtime) and the simulated one call the same.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "base/time.h"

namespace ringkv {

// A loop ticks this often while its handler has work under way.
inline constexpr Duration kLoopTick = std::chrono::milliseconds(10);
// An idle loop rests: it leaves out ticks, for this long at most. The failure detector and the client take
// 300 ms and 200 ms without a tick for a stall, so it must stay well below those.
inline constexpr Duration kLoopRestMax = std::chrono::milliseconds(100);

class LoopHandler {
 public:
  virtual ~LoopHandler() = default;

  virtual void on_tick(Time now) = 0;
  virtual void on_turn_end() = 0;  // after each turn of the loop, before output is written

  // The loop may leave out the ticks before this time. Time::min() asks for every tick, and Time::max() for
  // none. A resting loop asks again after each turn, so this must be cheap. Periodic work that may come
  // rest_max() late need not be named.
  virtual Time tick_due_at() const { return Time::min(); }
  // A handler without peers and clients may rest longer. The loop asks this together with tick_due_at().
  virtual Duration rest_max() const { return kLoopRestMax; }
};

// Returns the time of the next tick: the first one that a loop without rests would have at or after both
// `due_at` and `now`. A rest therefore delays nothing that tick_due_at() names.
constexpr Time next_tick_at(Time last_tick, Time due_at, Time now, Duration rest_max = kLoopRestMax) {
  const Duration wait = std::min(std::max(due_at, now), last_tick + rest_max) - last_tick;
  return last_tick + kLoopTick * std::max<int64_t>(1, (wait + kLoopTick - Duration(1)) / kLoopTick);
}

}  // namespace ringkv
