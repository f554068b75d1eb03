// How the long calls of ringkv/backup.h and ringkv/restore.h report their progress.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#pragma GCC visibility push(default)
namespace ringkv {

// The counts begin at 0 in each phase.
struct BackupProgress {
  std::string_view phase;  // a string literal for people, such as "verifying"
  uint64_t keys = 0;
  uint64_t bytes = 0;
  double share_done = 0;  // of the phase, 0 to 1
};

// It is called on the caller's thread, up to some hundred times a second. If it returns false, the call
// stops and fails with UNAVAILABLE.
using BackupProgressCallback = std::function<bool(const BackupProgress&)>;

}  // namespace ringkv
#pragma GCC visibility pop
