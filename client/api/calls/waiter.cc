#include "client/api/calls/waiter.h"

namespace ringkv {

bool Waiter::Wait::await_ready() const {
  if (!waiter_.blocks_) return false;
  std::unique_lock lock(waiter_.mutex_);
  const auto is_woken = [this] { return waiter_.is_woken_; };
  if (end_) {
    waiter_.woken_.wait_until(lock, *end_, is_woken);
  } else {
    waiter_.woken_.wait(lock, is_woken);
  }
  waiter_.is_woken_ = false;
  return true;
}

// Nothing is scheduled yet, because another thread must not resume the steps before their callers have
// suspended too.
void Waiter::Wait::await_suspend(std::coroutine_handle<> steps) const {
  waiter_.suspended_ = steps;
  waiter_.wait_end_ = end_;
}

Steps<bool> Waiter::pause(std::chrono::nanoseconds time) {
  const TimePoint end = std::chrono::steady_clock::now() + time;
  while (!is_cancelled() && std::chrono::steady_clock::now() < end) co_await until(end);
  co_return !is_cancelled();
}

void Waiter::wake() {
  const std::lock_guard lock(mutex_);
  is_woken_ = true;
  if (blocks_) return woken_.notify_one();
  if (std::exchange(needs_step_, false)) post_step();
}

void Waiter::cancel() {
  is_cancelled_ = true;
  wake();
}

void Waiter::abandon() {
  {
    const std::lock_guard lock(mutex_);
    scheduler_ = nullptr;
  }
  std::exchange(finish_, nullptr);
}

void Waiter::begin(std::coroutine_handle<> call, std::function<void()> finish) {
  call_ = call;
  finish_ = std::move(finish);
  call_.resume();
  schedule();
}

void Waiter::resume() {
  {
    const std::lock_guard lock(mutex_);
    if (scheduler_ == nullptr) return;
    is_woken_ = false;
  }
  if (!call_.done()) suspended_.resume();
  if (!call_.done()) return schedule();
  std::exchange(finish_, nullptr)();
}

void Waiter::schedule() {
  const std::lock_guard lock(mutex_);
  if (is_woken_ || call_.done()) return post_step();
  needs_step_ = true;
  if (wait_end_) scheduler_->set_timer(*wait_end_, [self = shared_from_this()] { self->wake(); });
}

// The caller holds the mutex.
void Waiter::post_step() {
  if (scheduler_ != nullptr) scheduler_->post([self = shared_from_this()] { self->resume(); });
}

}  // namespace ringkv
