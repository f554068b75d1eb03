// Shows the progress of a backup or a restore on standard error, with its rate and the time left.
#pragma once

#include <chrono>
#include <string>

#include "ringkv/backup_progress.h"
#include "tools/kvctl/progress.h"

namespace ringkv::tools {

class BackupMeter {
 public:
  // The callback must not outlive this object.
  BackupProgressCallback callback();
  // Call this before anything else is written to the terminal.
  void clear() { progress_.clear(); }

 private:
  using Clock = std::chrono::steady_clock;

  void update(const BackupProgress& now);

  Progress progress_{"kvctl:"};
  // The first report of the current phase. A resumed run doesn't begin at a share of 0.
  BackupProgress first_;
  Clock::time_point first_at_;
};

}  // namespace ringkv::tools
