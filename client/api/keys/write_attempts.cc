#include "client/api/keys/write_attempts.h"

#include <algorithm>
#include <random>

#include "base/environment/random.h"
#include "base/requests/wait_rules.h"
#include "base/text.h"
#include "client/api/calls/client_wording.h"
#include "util/request_retry.h"

namespace ringkv {
namespace {

constexpr std::chrono::milliseconds kRepeatPause{50};
constexpr std::chrono::milliseconds kWriteTryMin{100};
constexpr std::chrono::milliseconds kContentionPauseMax{200};
constexpr uint32_t kContentionDoublingsMax = 6;

// Most unknown outcomes are time-outs, so a try must leave some time for a repeat.
std::chrono::milliseconds time_for_try(std::chrono::milliseconds left) {
  return std::max({left * 2 / 3, std::min(left, kWriteTryMin), std::chrono::milliseconds(1)});
}

// A repeat's own failure says nothing about the first try, which may have been applied.
Status still_unknown(std::string_view subject, const Status& last, const std::string& operation_id) {
  if (last.code() == StatusCode::kUnknownOutcome && last.operation_id() == operation_id) return last;
  return unknown_outcome(cat(subject, ": it may have been written, and a repeat could not tell (",
                             last.message(), "); repeat it with operation id ", operation_id,
                             " to apply it at most once"))
      .with_operation_id(operation_id);
}

// Returns a random pause after so many lost attempts. Its unit is the time that the last one took, which
// grows with the number of contenders. Its bound shrinks as the deadline nears, so that a caller who has
// waited long tries more often than the others.
Duration contention_pause(uint32_t lost, Duration took, Duration left) {
  thread_local SeededRandom random(std::random_device{}());
  const Duration grown =
      std::max<Duration>(took, std::chrono::milliseconds(1)) * (1 << std::min(lost, kContentionDoublingsMax));
  const Duration longest = std::min<Duration>({grown, kContentionPauseMax, left / 16});
  return Duration(random.below(static_cast<uint64_t>(longest.count()) + 1));
}

}  // namespace

std::chrono::milliseconds time_until(std::chrono::steady_clock::time_point deadline) {
  return std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
}

Steps<Status> write_until_settled(Waiter& waiter, std::string_view subject, std::chrono::milliseconds timeout,
                                  const WriteTry& write) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  std::chrono::steady_clock::time_point middle_of_try;
  std::string operation_id;
  const auto try_once = [&] {
    const std::chrono::milliseconds allowed = time_for_try(time_until(deadline));
    middle_of_try = std::chrono::steady_clock::now() + allowed / 2;
    return write(operation_id, allowed);
  };
  Status status = co_await try_once();
  // A try that wrote nothing after most of its time has probably timed out. The caller allows more time.
  while (says_nothing_was_written(status) && time_until(middle_of_try).count() <= 0 &&
         time_until(deadline) > kWriteTryMin && !waiter.is_cancelled())
    status = co_await try_once();

  operation_id = status.operation_id();
  if (status.code() != StatusCode::kUnknownOutcome || operation_id.empty()) co_return status;

  while ((status.code() == StatusCode::kUnknownOutcome || says_nothing_was_written(status)) &&
         !is_store_gone(status) && status.reason() != StatusReason::kOutcomeLost &&
         time_until(deadline) > kRepeatPause) {
    const bool goes_on = co_await waiter.pause(kRepeatPause);
    if (!goes_on) break;
    status = co_await try_once();
  }
  if (status.ok()) co_return status;
  const Status unknown = still_unknown(subject, status, operation_id);
  co_return waiter.is_cancelled() ? unknown.with_reason(StatusReason::kWaitCancelled) : unknown;
}

Steps<Status> pause_after_conflict(Waiter& waiter, const Status& conflict, const LostAttempt& lost) {
  // An attempt that runs out of time would end with an unknown outcome instead of this definite one.
  if (lost.left <= std::max<Duration>(2 * lost.took, std::min(kWriteTryMin, lost.timeout / 2))) {
    co_return conflict.with_message(cat(conflict.message(), "; the timeout of ", text_of(lost.timeout),
                                        " leaves no time for attempt ", lost.number + 1));
  }
  const bool goes_on = co_await waiter.pause(contention_pause(lost.number, lost.took, lost.left));
  co_return goes_on ? Status() : wait_cancelled();
}

}  // namespace ringkv
