#include "base/requests/wait_rules.h"

#include <algorithm>
#include <chrono>
#include <variant>

#include "base/limits.h"
#include "base/text.h"

namespace ringkv {
namespace {

constexpr auto kWaitMillisecondsMax = static_cast<uint64_t>(kWaitMax.count());

uint64_t asked_wait_ms(const ClientRequest& request) {
  if (const auto* watch = std::get_if<ClientWatch>(&request.body)) return watch->wait_ms;
  const auto* scan = std::get_if<ClientWaitingScan>(&request.body);
  return scan == nullptr ? 0 : scan->wait_ms;
}

bool is_watch_cursor(const std::string& text) {
  return text.size() == kWatchCursorBytes && text.find_first_not_of("0123456789abcdef") == std::string::npos;
}

}  // namespace

bool is_wait(const ClientRequest& request) {
  return std::holds_alternative<ClientWatch>(request.body) ||
         std::holds_alternative<ClientWaitingScan>(request.body);
}

bool is_group_watch(const ClientRequest& request) {
  const auto* waiting = std::get_if<ClientWaitingScan>(&request.body);
  return waiting != nullptr && waiting->watches_group;
}

Duration wait_of(const ClientRequest& request) {
  const auto* watch = std::get_if<ClientWatch>(&request.body);
  if (watch != nullptr && watch->after.empty()) return Duration::zero();
  if (is_group_watch(request) && std::get<ClientWaitingScan>(request.body).scan.after.empty())
    return Duration::zero();
  return std::chrono::milliseconds(std::min(asked_wait_ms(request), kWaitMillisecondsMax));
}

Status check_wait(const ClientRequest& request) {
  if (asked_wait_ms(request) > kWaitMillisecondsMax)
    return invalid_argument(
        cat("the wait must be between 0 and ", kWaitMillisecondsMax / 60'000, " minutes"));
  if (request.timeout <= Duration::zero()) return invalid_argument("the timeout must be longer than 0");
  if (const auto* scan = std::get_if<ClientWaitingScan>(&request.body)) {
    if (scan->scan.reads_index()) return invalid_argument("the scan of an index can't wait; poll it instead");
    return scan->scan.exported ? invalid_argument("an export can't wait") : Status();
  }
  const auto& watch = std::get<ClientWatch>(request.body);
  if (!watch.after.empty() && !is_watch_cursor(watch.after))
    return invalid_argument(cat("cursor ", display_key(watch.after), " is not one that a watch gave"));
  return check_key(watch.key);
}

Status wait_cancelled() {
  return unavailable("the wait was cancelled").with_reason(StatusReason::kWaitCancelled);
}

}  // namespace ringkv
