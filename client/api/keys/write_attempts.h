// Store::modify and Store::transact use these functions to settle a write, and to pause after a conflict.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "base/time.h"
#include "client/api/calls/steps.h"
#include "client/api/calls/waiter.h"
#include "ringkv/status.h"

namespace ringkv {

std::chrono::milliseconds time_until(std::chrono::steady_clock::time_point deadline);

// Repeats a write with its operation id while its outcome is unknown. After an unknown outcome, the result is
// ok or UNKNOWN_OUTCOME. `subject` names the write in that error.
using WriteTry =
    std::function<Steps<Status>(const std::string& operation_id, std::chrono::milliseconds timeout)>;
Steps<Status> write_until_settled(Waiter& waiter, std::string_view subject, std::chrono::milliseconds timeout,
                                  const WriteTry& write);

struct LostAttempt {
  uint32_t number = 1;
  Duration took{};
  Duration left{};
  std::chrono::milliseconds timeout{};  // of the whole call
};

// Pauses for a random time and returns ok. If no time is left for another attempt, it returns `conflict`.
Steps<Status> pause_after_conflict(Waiter& waiter, const Status& conflict, const LostAttempt& lost);

}  // namespace ringkv
