// The rule by which work shares a loop (docs/internals/overload.md#sharing-the-loop).
//
// Whatever can run many requests in a row has a TimeSlice, and asks it before each of them. Once the slice is
// used up, the work stops. It is resumed after the loop has served and answered everybody else.
//
// All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

#include "base/environment/transport.h"
#include "base/time.h"

namespace ringkv {

// What a TimeSlice needs of its loop.
class Turns {
 public:
  struct Position {
    uint64_t turn = 0;  // Turns are numbered from 1.
    Time last_reading;  // The clock showed this when it was last read on this thread, for whatever purpose.
  };

  // No time passes in these turns, so nothing yields. The simulator has them.
  static Turns& timeless();

  virtual ~Turns() = default;

  // This call doesn't read the clock.
  virtual Position position() const = 0;
  virtual Time now() const = 0;
  // Runs the step once the next turn has ended and its output has left. A loop that stops may drop it.
  virtual void postpone(std::function<void()> step) = 0;
};

class TimeSlice {
 public:
  static constexpr Duration kLength = std::chrono::milliseconds(3);

  explicit TimeSlice(Turns& turns) : turns_(&turns) {}

  // The slice begins with the first call of a turn, or the first after `resume`. That call returns false, so
  // the work always makes progress. Once a call has returned true, all calls do until its `resume` runs.
  // `resume` is dropped if this object is gone by then.
  template <class Resume>
  bool must_yield(Resume resume) {
    if (has_yielded()) return true;
    if (!is_used_up()) return false;
    yield(std::move(resume));
    return true;
  }
  // The same for an on_bytes() that has input left. The transport offers that input again.
  bool must_yield_input(Transport& transport, ConnectionId connection) {
    if (!must_yield([&transport, connection] { transport.resume_reading(connection); })) return false;
    transport.yield_reading(connection);
    return true;
  }
  bool has_yielded() const { return awaits_resume_ != nullptr && *awaits_resume_; }

 private:
  bool is_used_up();
  void yield(std::function<void()> resume);

  Turns* turns_;
  uint64_t turn_ = 0;  // in which the slice began; 0: it has not begun
  Time began_at_;
  Time checked_at_;
  int checks_without_reading_ = 0;
  std::shared_ptr<bool> awaits_resume_;  // The postponed step shares it.
};

}  // namespace ringkv
