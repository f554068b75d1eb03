// Lets the steps of one call (steps.h) wait for an answer or a time. Without a scheduler, a wait blocks the
// caller's thread. With one, it suspends the steps, and the scheduler resumes them.
//
// It is always held by a shared_ptr, because a store's callback may wake it after the call has ended.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <coroutine>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include "client/api/calls/steps.h"
#include "ringkv/async_call.h"

namespace ringkv {

class Waiter : public std::enable_shared_from_this<Waiter> {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;

  class [[nodiscard]] Wait {
   public:
    Wait(Waiter& waiter, std::optional<TimePoint> end) : waiter_(waiter), end_(end) {}

    bool await_ready() const;
    void await_suspend(std::coroutine_handle<> steps) const;
    void await_resume() const {}

   private:
    Waiter& waiter_;
    std::optional<TimePoint> end_;
  };

  Waiter() = default;
  explicit Waiter(Scheduler& scheduler) : blocks_(false), scheduler_(&scheduler) {}

  bool blocks() const { return blocks_; }
  bool is_cancelled() const { return is_cancelled_; }

  // Waits until the next wake(), or until `end`. It may also end earlier, so check the condition in a loop.
  Wait until(std::optional<TimePoint> end = std::nullopt) { return {*this, end}; }
  // Returns false if the call is cancelled before the time has passed.
  Steps<bool> pause(std::chrono::nanoseconds time);

  // Any thread may call these two.
  void wake();
  void cancel();

  // Runs the steps up to their first wait. `done` is called later, by the scheduler.
  template <class T>
  void start(Steps<T> steps, std::function<void(T)> done) {
    const auto kept = std::make_shared<Steps<T>>(std::move(steps));
    begin(kept->handle(), [kept, done = std::move(done)] { done(kept->await_resume()); });
  }
  // Destroys steps that have not ended, and never uses the scheduler again. No step may be running.
  void abandon();

 private:
  void begin(std::coroutine_handle<> call, std::function<void()> finish);
  void resume();
  void schedule();
  void post_step();

  const bool blocks_ = true;
  std::atomic<bool> is_cancelled_ = false;

  // Only the step that runs uses these four.
  std::coroutine_handle<> call_;
  std::function<void()> finish_;  // It owns the call.
  std::coroutine_handle<> suspended_;
  std::optional<TimePoint> wait_end_;

  std::mutex mutex_;  // guards the rest
  std::condition_variable woken_;
  Scheduler* scheduler_ = nullptr;
  bool is_woken_ = false;
  bool needs_step_ = false;  // The steps are suspended, and none is posted.
};

}  // namespace ringkv
