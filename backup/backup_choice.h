// Decides which backup is meant when the caller names none. One directory may hold several series of backups:
// one for each cluster and choice of buckets.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/directory.h"

namespace ringkv::backup {

struct WantedBackup {
  std::string id;                     // empty: the newest
  std::optional<std::string> bucket;  // nothing: all buckets
  uint64_t now_ms = 0;
  std::vector<std::string> excluded_buckets = {};
};

// Returns the backup for a restore or a comparison. Without an id, that is the newest one that can hold the
// wanted bucket. INVALID_ARGUMENT, naming the candidates, if the caller may just as well mean another.
Result<std::string> choose_backup(const Directory& directory, const WantedBackup& wanted);

// Returns INVALID_ARGUMENT, naming both backups, if this one may hold half of an atomic write in the wanted
// buckets, and another one has a moment.
Status check_no_moment_is_passed_over(const Directory& directory, const std::string& id,
                                      const std::optional<std::string>& bucket);

// Returns the warning for a restore of this backup, which has no moment.
std::string no_moment_warning(const Directory& directory, const Manifest& manifest);

// Returns one warning for each other series than that of the newest backup, which alone has been verified.
Result<std::vector<std::string>> unverified_series(const Directory& directory);

}  // namespace ringkv::backup
