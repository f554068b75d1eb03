// Decides whether bulk work repeats a request that has failed, and when.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>
#include <thread>

#include "ringkv/status.h"

namespace ringkv {

// Whether the store that has given this failure will never serve again.
inline bool is_store_gone(const Status& status) {
  return status.reason() == StatusReason::kStoreClosed || status.reason() == StatusReason::kNodeLeft;
}

// Whether a request that has failed in this way may succeed in another try.
inline bool is_temporary(const Status& status) {
  if (is_store_gone(status) || status.reason() == StatusReason::kCutLost ||
      status.reason() == StatusReason::kRecordTooLarge)
    return false;
  return status.code() == StatusCode::kUnavailable || status.code() == StatusCode::kOverloaded ||
         status.code() == StatusCode::kStaleEpoch || status.code() == StatusCode::kUnknownOutcome;
}

struct RetryRule {
  using Span = std::chrono::milliseconds;

  Span patience{};           // how long a failing request is repeated
  Span overload_patience{};  // the same if it fails with OVERLOADED
  int tries_min = 3;         // even if they take longer than the patience
  Span pause_min{50};
  Span pause_max{1000};

  // The rule for requests with this timeout. With the default timeout, it outlasts the restart of a node.
  static RetryRule for_timeout(Span timeout, int timeouts = 2) {
    constexpr int kOverloadTimeouts = 12;
    timeout = std::clamp(timeout, Span(0), Span::max() / std::max(timeouts, kOverloadTimeouts));
    return {.patience = timeouts * timeout, .overload_patience = kOverloadTimeouts * timeout};
  }

  Span pause_after(Span failing_for) const { return std::clamp(failing_for / 2, pause_min, pause_max); }
};

// Counts the failures of one request. Its patience begins with the first one.
class RequestRetry {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;

  explicit RequestRetry(const RetryRule& rule) : rule_(rule) {}

  // Returns the time of the next try, or nothing if `status` is the request's result.
  std::optional<TimePoint> after(const Status& status, TimePoint now) {
    if (!is_temporary(status)) return std::nullopt;
    if (failures_++ == 0) first_failure_ = now;
    const auto failing_for = std::chrono::duration_cast<RetryRule::Span>(now - first_failure_);
    const bool is_overloaded = status.code() == StatusCode::kOverloaded;
    const RetryRule::Span patience = is_overloaded ? rule_.overload_patience : rule_.patience;
    if (failures_ >= rule_.tries_min && failing_for >= patience) return std::nullopt;
    return now + rule_.pause_after(failing_for);
  }

 private:
  RetryRule rule_;
  int failures_ = 0;
  TimePoint first_failure_;
};

// Calls `request`, which returns a Result, until it succeeds or the rule gives up. It sleeps in between.
template <class Request>
auto with_retries(const RetryRule& rule, const Request& request) {
  RequestRetry retry(rule);
  while (true) {
    auto result = request();
    const auto next_try = retry.after(result.status(), std::chrono::steady_clock::now());
    if (!next_try) return result;
    std::this_thread::sleep_until(*next_try);
  }
}

}  // namespace ringkv
