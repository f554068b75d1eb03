#include "base/environment/time_slice.h"

#include "base/check.h"

namespace ringkv {
namespace {

constexpr Duration kCheapRequestTime = std::chrono::microseconds(100);
constexpr int kChecksWithoutReadingMax = 16;

class TimelessTurns final : public Turns {
 public:
  Position position() const override { return {.turn = 1}; }
  Time now() const override { return {}; }
  void postpone(std::function<void()> /*step*/) override { CHECK(false); }
};

}  // namespace

// It is never destroyed, because a store may outlast the static objects.
Turns& Turns::timeless() {
  static Turns* const turns = new TimelessTurns();
  return *turns;
}

// Nearly every request reads the clock for its own purposes, and the slice goes by those readings. It reads
// the clock itself only after a costly request, whose end may be costly too, or if nobody else does.
bool TimeSlice::is_used_up() {
  const Turns::Position position = turns_->position();
  Time time = position.last_reading;
  if (std::exchange(turn_, position.turn) != position.turn) {
    began_at_ = checked_at_ = time;
    return false;
  }
  checks_without_reading_ = time == checked_at_ ? checks_without_reading_ + 1 : 0;
  if (time - checked_at_ >= kCheapRequestTime || checks_without_reading_ >= kChecksWithoutReadingMax) {
    time = turns_->now();
    checks_without_reading_ = 0;
  }
  checked_at_ = time;
  return time - began_at_ >= kLength;
}

void TimeSlice::yield(std::function<void()> resume) {
  turn_ = 0;
  awaits_resume_ = std::make_shared<bool>(true);
  turns_->postpone([awaits = std::weak_ptr(awaits_resume_), resume = std::move(resume)] {
    if (awaits.expired()) return;
    *awaits.lock() = false;
    resume();
  });
}

}  // namespace ringkv
