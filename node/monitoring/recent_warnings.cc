#include "node/monitoring/recent_warnings.h"

#include <algorithm>
#include <string>

#include "base/security/redaction.h"
#include "ports/slow/client_warnings.h"

namespace ringkv {
namespace {

std::string shown_warning(std::string_view message) {
  constexpr std::string_view kEllipsis = "...";
  std::string shown = without_tokens(without_quoted_text(std::string(message)));
  if (shown.size() <= RecentWarnings::kMessageBytesMax) return shown;
  return shown.substr(0, RecentWarnings::kMessageBytesMax - kEllipsis.size()).append(kEllipsis);
}

}  // namespace

void RecentWarnings::write(LogLevel level, std::string_view room, std::string_view message) {
  if (next_.wants(level)) next_.write(level, room, message);
  if (level < LogLevel::kWarning) return;
  LoggedWarning line{.time_ms = wall_now_() / 1000,
                     .is_error = level == LogLevel::kError,
                     .source = std::string(room),
                     .message = shown_warning(message),
                     .count = 1};
  const std::lock_guard lock(mutex_);
  const auto same = std::find_if(lines_.begin(), lines_.end(), [&line](const LoggedWarning& kept) {
    return kept.is_error == line.is_error && kept.source == line.source && kept.message == line.message;
  });
  if (same != lines_.end()) {
    line.count += same->count;
    lines_.erase(same);
  }
  lines_.push_front(std::move(line));
  size_t about_clients = 0;
  for (auto kept = lines_.begin(); kept != lines_.end(); ++kept) {
    if (kept->source != kClientWarningsSource || ++about_clients <= kLinesAboutClientsMax) continue;
    lines_.erase(kept);
    break;
  }
  if (lines_.size() > kLinesMax) lines_.pop_back();
}

std::vector<LoggedWarning> RecentWarnings::lines() const {
  const std::lock_guard lock(mutex_);
  return {lines_.begin(), lines_.end()};
}

}  // namespace ringkv
