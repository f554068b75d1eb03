#include "tools/kvctl/backup_progress.h"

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
    progress_.begin_phase();
  } else if (!progress_.would_show()) {
    return;  // A restore reports each key.
  }
  std::string text(now.phase);
  if (now.bytes == 0 && now.share_done == 0) return progress_.update(text, std::nullopt);
  text += ": " + (now.keys > 0 ? counted(now.keys, "key") + ", " : "") + human_bytes(now.bytes);
  const double seconds = std::chrono::duration<double>(Clock::now() - first_at_).count();
  if (seconds > 0.1)
    text += ", " +
            human_bytes(static_cast<uint64_t>(static_cast<double>(now.bytes - first_.bytes) / seconds)) +
            "/s";
  progress_.update(text, now.share_done);
}

}  // namespace ringkv::tools
