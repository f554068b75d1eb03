#include "tools/kvctl/backup_progress.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include "ringkv/text.h"
#include "tools/common/units.h"

namespace ringkv::tools {

BackupProgressCallback BackupMeter::callback() {
  return [this](const BackupProgress& now) {
    update(now);
    return true;
  };
}

void BackupMeter::update(const BackupProgress& now) {
  if (now.phase != first_.phase || now.bytes < first_.bytes) {
    first_ = now;
    first_at_ = Clock::now();
  }
  std::string text(now.phase);
  if (now.bytes == 0 && now.share_done == 0) return progress_.update(text, std::nullopt);
  text += ": " + (now.keys > 0 ? counted(now.keys, "key") + ", " : "") + human_bytes(now.bytes);
  const double seconds = std::chrono::duration<double>(Clock::now() - first_at_).count();
  if (seconds > 0.1 && now.share_done > first_.share_done) {
    constexpr double kSecondsLeftMax = 365 * 86'400;
    const double rate = static_cast<double>(now.bytes - first_.bytes) / seconds;
    const double left = std::clamp(seconds * (1 - now.share_done) / (now.share_done - first_.share_done), 1.0,
                                   kSecondsLeftMax);
    const auto whole = std::chrono::seconds(std::lround(left));
    const auto minutes = std::chrono::duration_cast<std::chrono::minutes>(whole).count();
    text += ", " + human_bytes(static_cast<uint64_t>(rate)) + "/s, " +
            (minutes >= 2 ? std::to_string(minutes) + " min" : std::to_string(whole.count()) + " s") +
            " left";
  }
  progress_.update(text, now.share_done);
}

}  // namespace ringkv::tools
