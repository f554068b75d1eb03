// The members store and gossip these times of the backups of all buckets. Each time is in ms since 1970, or 0
// for never.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace ringkv {

// All but the last are the starts of finished backups.
struct BackupTimes {
  uint64_t finished_ms = 0;
  uint64_t moment_ms = 0;         // It had a moment.
  uint64_t missed_moment_ms = 0;  // It wanted a moment, and had none.
  uint64_t attempt_ms = 0;

  friend bool operator==(const BackupTimes&, const BackupTimes&) = default;
};

struct BackupTimeKind {
  uint64_t BackupTimes::* time;
  std::string_view stored_key;  // in the family `meta`, with decimal digits as its value
  const char* statistic;
  const char* help;
};

inline constexpr std::array<BackupTimeKind, 4> kBackupTimeKinds = {{
    {&BackupTimes::finished_ms, "last-backup", "backup.last_started_s",
     "When the latest finished backup of all buckets began, in seconds since 1970; 0 if there is none."},
    {&BackupTimes::moment_ms, "last-backup-moment", "backup.last_moment_s",
     "The same for the latest backup that has a moment."},
    {&BackupTimes::missed_moment_ms, "last-backup-missed-moment", "backup.last_missed_moment_s",
     "The same for the latest backup that wanted a moment and has none."},
    {&BackupTimes::attempt_ms, "last-backup-attempt", "backup.last_attempt_s",
     "When a backup of all buckets was last begun, in seconds since 1970; 0 if none was."},
}};

}  // namespace ringkv
