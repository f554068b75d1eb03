// This class holds the state that a lock's thread, its callers and the store's callbacks share. Any thread
// may use it.
#pragma once

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <optional>

#include "ringkv/status.h"
#include "util/boot_clock.h"

namespace ringkv {

struct LockFacts {
  bool is_held() const { return held_until && !loss && !is_release_wanted && BootClock::now() < *held_until; }
  // The lock's thread must stop taking or renewing the lease.
  bool is_interrupted() const { return !is_giving_back && (is_release_wanted || (held_until && !is_held())); }

  std::optional<Status> acquisition;
  uint64_t token = 0;
  std::optional<BootTime>
      held_until;  // It is set by the acquisition, and is never extended once it has passed.
  std::optional<Status> loss;
  bool is_release_wanted = false;
  bool is_giving_back = false;
};

class LockState {
 public:
  // Both run the function under the mutex.
  template <class Read>
  auto read(const Read& function) const {
    const std::lock_guard guard(mutex_);
    return function(facts_);
  }
  template <class Change>
  void change(const Change& function) {
    const std::lock_guard guard(mutex_);
    function(facts_);
    changed_.notify_all();
  }

  // Returns true as soon as the condition holds, and false at `end`. It also wakes when the lease runs out.
  template <class Condition>
  bool wait_until(BootTime end, const Condition& condition) const {
    std::unique_lock guard(mutex_);
    while (true) {
      const BootTime now = BootClock::now();
      if (condition(facts_)) return true;
      if (now >= end) return false;
      BootTime wake = std::min(end, now + kSleepMax);
      if (facts_.held_until && *facts_.held_until > now) wake = std::min(wake, *facts_.held_until);
      changed_.wait_for(guard, wake - now);
    }
  }

 private:
  // A condition variable's clock stands still while the machine is suspended.
  static constexpr std::chrono::milliseconds kSleepMax{250};

  mutable std::mutex mutex_;
  mutable std::condition_variable changed_;
  LockFacts facts_;
};

}  // namespace ringkv
