// This class holds the state that a lock's steps, its callers and the store's callbacks share. Any thread may
// use it.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/api/calls/steps.h"
#include "client/api/calls/waiter.h"
#include "ringkv/lock.h"
#include "ringkv/status.h"
#include "util/boot_clock.h"

namespace ringkv {

struct LockFacts {
  bool is_held() const { return held_until && !loss && !is_release_wanted && BootClock::now() < *held_until; }
  // The lock's steps must stop taking or renewing the lease.
  bool is_interrupted() const { return !is_giving_back && (is_release_wanted || (held_until && !is_held())); }

  bool has_begun = false;
  std::optional<Status> acquisition;
  uint64_t token = 0;
  std::optional<BootTime>
      held_until;  // It is set by the acquisition, and is never extended once it has passed.
  std::optional<Status> loss;
  bool is_release_wanted = false;
  bool is_giving_back = false;
  std::optional<Status> release;  // It is set when the lock's steps end.
};

class LockState {
 public:
  LockState(Store& store, std::string name, LockOptions options)
      : store_(store), name_(std::move(name)), options_(std::move(options)) {}

  Store& store() const { return store_; }
  const std::string& name() const { return name_; }
  const LockOptions& options() const { return options_; }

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
    for (Waiter* waiter : waiters_) waiter->wake();
  }

  // Returns true as soon as the condition holds, and false at `end` or after a cancellation. It also wakes
  // when the lease runs out.
  template <class Condition>
  Steps<bool> wait_until(Waiter& waiter, BootTime end, Condition condition) const {
    const Listing listing(*this, waiter);
    while (true) {
      const BootTime now = BootClock::now();
      if (read(condition)) co_return true;
      if (now >= end || waiter.is_cancelled()) co_return false;
      BootTime wake = std::min(end, now + kSleepMax);
      const std::optional<BootTime> lease_end = read([](const LockFacts& facts) { return facts.held_until; });
      if (lease_end && *lease_end > now) wake = std::min(wake, *lease_end);
      co_await waiter.until(std::chrono::steady_clock::now() + (wake - now));
    }
  }

 private:
  // Each change wakes the waiter while this object lives.
  class Listing {
   public:
    Listing(const LockState& state, Waiter& waiter) : state_(state), waiter_(waiter) {
      const std::lock_guard guard(state_.mutex_);
      state_.waiters_.push_back(&waiter_);
    }
    ~Listing() {
      const std::lock_guard guard(state_.mutex_);
      std::erase(state_.waiters_, &waiter_);
    }
    Listing(const Listing&) = delete;
    Listing& operator=(const Listing&) = delete;

   private:
    const LockState& state_;
    Waiter& waiter_;
  };

  // A waiter's clock stands still while the machine is suspended.
  static constexpr std::chrono::milliseconds kSleepMax{250};

  Store& store_;
  const std::string name_;
  const LockOptions options_;

  mutable std::mutex mutex_;
  mutable std::vector<Waiter*> waiters_;
  LockFacts facts_;
};

}  // namespace ringkv
