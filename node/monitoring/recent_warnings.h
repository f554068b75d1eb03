// A log that passes every line on to another log, and keeps the latest warnings and errors for the `monitor`
// role. That role must not see keys or tokens, so the kept lines lack all quoted text and all tokens.
//
// Any thread may call it.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <mutex>
#include <string_view>
#include <utility>
#include <vector>

#include "base/environment/log.h"
#include "base/requests/admin_requests.h"
#include "base/time.h"

namespace ringkv {

class RecentWarnings final : public Log {
 public:
  static constexpr size_t kLinesMax = 50;
  static constexpr size_t kLinesAboutClientsMax = 10;  // Clients can't push the node's own warnings out.
  static constexpr size_t kMessageBytesMax = 400;

  RecentWarnings(Log& next, std::function<WallMicros()> wall_now)
      : next_(next), wall_now_(std::move(wall_now)) {}

  bool wants(LogLevel level) const override { return level >= LogLevel::kWarning || next_.wants(level); }
  void write(LogLevel level, std::string_view room, std::string_view message) override;

  // Returns the newest first. A repeated line is listed once, with its count.
  std::vector<LoggedWarning> lines() const;

 private:
  Log& next_;
  const std::function<WallMicros()> wall_now_;
  mutable std::mutex mutex_;
  std::deque<LoggedWarning> lines_;
};

}  // namespace ringkv
