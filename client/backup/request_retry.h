// Decides whether a restore or a comparison repeats a request that has failed, and when.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>

#include "ringkv/status.h"

namespace ringkv::backup {

class RequestRetry {
 public:
  using Clock = std::chrono::steady_clock;

  // Returns the time of the next try, or nothing to give up. `timeout` is that of the request.
  std::optional<Clock::time_point> after(const Status& failure, std::chrono::milliseconds timeout) {
    const StatusCode code = failure.code();
    if (code != StatusCode::kUnavailable && code != StatusCode::kOverloaded &&
        code != StatusCode::kStaleEpoch && code != StatusCode::kUnknownOutcome)
      return std::nullopt;
    const Clock::time_point now = Clock::now();
    if (failures_++ == 0) first_failure_ = now;
    const auto failing_for = std::chrono::duration_cast<std::chrono::milliseconds>(now - first_failure_);
    const int timeouts = code == StatusCode::kOverloaded ? 12 : 2;
    if (failures_ >= kTriesMin && failing_for / timeouts >= timeout) return std::nullopt;
    return now + std::clamp(failing_for / 2, kPauseMin, kPauseMax);
  }

 private:
  static constexpr int kTriesMin = 3;
  static constexpr std::chrono::milliseconds kPauseMin{50};
  static constexpr std::chrono::milliseconds kPauseMax{1000};

  int failures_ = 0;
  Clock::time_point first_failure_;
};

}  // namespace ringkv::backup
