// Restores a backup into any Store (docs/backup.md). ringkv/backup.h includes this header.
//
//   const ringkv::RestoreReport report = ringkv::restore_backup(*db, "/var/backups/ringkv");
//   if (!report.status.ok()) …
//
// The call waits, so it must not be made from a store's callback. It only reads the directory.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/backup_progress.h"
#include "ringkv/status.h"
#include "ringkv/store.h"

#pragma GCC visibility push(default)
namespace ringkv {

// Every mode is confined to the chosen buckets and the prefix.
enum class RestoreMode : uint8_t {
  kEmpty,      // Fails with INVALID_ARGUMENT if the target has any key.
  kMissing,    // Writes only the keys that the target lacks.
  kOverwrite,  // Replaces the keys that the target has, with all their siblings.
  kExact,      // Also deletes the keys that only the target has.
};

// "empty", "missing", "overwrite" or "exact".
std::string_view name_of(RestoreMode mode);

inline constexpr uint64_t kRestoreRateDefault = 50'000'000;

struct RestoreOptions {
  // Empty: the newest backup. The call then fails with INVALID_ARGUMENT if the directory leaves it unclear
  // which backup is meant. That is so if it has backups of several clusters, for example, or if a consistent
  // bucket is to be restored and only an older backup has a moment.
  std::string id = {};
  RestoreMode mode = RestoreMode::kEmpty;
  std::optional<std::string> bucket = {};  // nothing: all buckets of the backup; empty: the default bucket
  std::optional<std::string> into = {};    // the name that `bucket` has in the target
  std::string prefix = {};
  bool shift_expiry = false;  // Adds the time since the backup's start to every expiry.
  bool dry_run = false;       // Counts what would be written and deleted, and changes nothing.
  // This limits the bytes of keys and values that are written, and 0 means no limit. The default applies only
  // while the cluster has other clients, unless `limit_idle_cluster` is set. Any other limit always applies.
  uint64_t bytes_per_second = kRestoreRateDefault;
  // The call keeps its progress in this directory, so that the same call can continue within 24 hours after
  // an interruption. If it is empty, every call starts from the beginning.
  std::string progress_directory = {};
  // For one request. A failing request is repeated for twice as long. OVERLOADED counts as a failure once
  // the cluster has refused all requests for twelve times as long.
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;
  BackupProgressCallback on_progress = {};
  // It is called on the caller's thread, as soon as a warning is added to the report.
  std::function<void(const std::string&)> on_warning = {};
  bool limit_idle_cluster = false;  // See `bytes_per_second`.
  // The call waits so long for the hints that may have counted towards W, if their members are up.
  std::chrono::milliseconds hints_timeout = std::chrono::seconds(60);
  // The restore neither checks nor changes these buckets. The backup or the target must have each of them,
  // and `bucket` must not be set.
  std::vector<std::string> excluded_buckets = {};
};

// A restore sends no further keys once this many have failed. Keys that the cluster refuses for their own
// sake, such as their size, don't count.
inline constexpr size_t kRestoreFailuresMax = 100;
// A report names at most so many refused keys.
inline constexpr size_t kRestoreRefusalsNamedMax = 10'000;

struct RestoreFailure {
  std::string bucket;  // in the target
  std::string key;
  Status why;
};

// The counts are those of this call alone.
struct [[nodiscard]] RestoreReport {
  // Ok only if the restore is complete. CORRUPTION: the backup is damaged. UNKNOWN_OUTCOME: a key that has
  // failed may have been written. It is UNAVAILABLE also if all keys were written, but older values may have
  // survived on members that did not answer, or in hints.
  Status status = {};
  std::string id = {};  // empty if the call has failed before it began to write keys
  bool resumed = false;
  uint64_t written = 0;
  uint64_t skipped = 0;  // The target had them already.
  uint64_t expired = 0;
  uint64_t deleted = 0;
  std::vector<RestoreFailure> failures = {};
  std::vector<std::string> warnings = {};
  uint64_t failed = 0;         // This includes the refused keys that `failures` has no room for.
  uint64_t refused = 0;        // These are the failed keys that another try would not help.
  bool has_work_left = false;  // Something other than refused keys is left for another try.
};

// Verifies the backup, checks the target, makes the missing buckets, and then writes the keys. It needs the
// role admin. A restore is not atomic: clients can see one that is half done. Contexts that clients got
// before a restore must not be used after it.
RestoreReport restore_backup(Store& store, const std::string& directory, const RestoreOptions& options = {});

// The document of `kvctl restore --json`.
std::string to_json(const RestoreReport& report);

}  // namespace ringkv
#pragma GCC visibility pop
