// A coroutine for the calls that take several steps, such as modify, a batch or a lock. Each is written once.
// Its Waiter (waiter.h) decides whether a wait blocks the thread or suspends the call.
#pragma once

#include <coroutine>
#include <exception>
#include <optional>
#include <utility>

#include "base/check.h"

namespace ringkv {

// The coroutine begins when it is awaited or run, so its arguments must live until it has ended.
template <class T>
class [[nodiscard]] Steps {
 public:
  struct promise_type {
    struct ResumeCaller : std::suspend_always {
      std::coroutine_handle<> await_suspend(std::coroutine_handle<promise_type> ended) const noexcept {
        return ended.promise().caller;
      }
    };

    Steps get_return_object() { return Steps(std::coroutine_handle<promise_type>::from_promise(*this)); }
    std::suspend_always initial_suspend() const noexcept { return {}; }
    ResumeCaller final_suspend() const noexcept { return {}; }
    void return_value(T value) { result.emplace(std::move(value)); }
    void unhandled_exception() {
      exception = std::current_exception();
      if (!exception) throw;  // The thread was cancelled, or has called pthread_exit.
    }

    std::optional<T> result;
    std::exception_ptr exception;
    std::coroutine_handle<> caller = std::noop_coroutine();
  };

  Steps(Steps&& other) noexcept : handle_(std::exchange(other.handle_, nullptr)) {}
  ~Steps() {
    if (handle_) handle_.destroy();
  }

  // Returns the result of steps whose Waiter blocks.
  T run() && {
    handle_.resume();
    CHECK(has_ended());
    return await_resume();
  }

  bool has_ended() const { return handle_.done(); }
  std::coroutine_handle<> handle() const { return handle_; }

  // Steps that don't suspend run as an ordinary call. Resuming their caller instead would need a tail call,
  // and without one an endless loop of steps would overflow the stack.
  bool await_ready() const {
    handle_.resume();
    return has_ended();
  }
  void await_suspend(std::coroutine_handle<> caller) const noexcept { handle_.promise().caller = caller; }
  T await_resume() const {
    promise_type& promise = handle_.promise();
    if (promise.exception) std::rethrow_exception(promise.exception);
    CHECK(promise.result.has_value());
    return *std::move(promise.result);
  }

 private:
  explicit Steps(std::coroutine_handle<promise_type> handle) : handle_(handle) {}

  std::coroutine_handle<promise_type> handle_;
};

}  // namespace ringkv
