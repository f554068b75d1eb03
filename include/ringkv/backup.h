// Online, incremental backups of a cluster into a local directory, through any Store (docs/backup.md).
//
//   auto backup = ringkv::create_backup(*db, "/var/backups/ringkv");
//   if (!backup.ok()) …
//
// A backup holds the cluster as it was at one moment, with each atomic write whole or not at all. If
// BackupInfo::one_moment is false, each key is as a quorum read showed it at some time during the backup.
// Unless it is degraded, either kind has the writes that W owners acknowledged before its start.
//
// These calls wait, so they must not be called from a store's callback. They lock the directory, and fail at
// once with UNAVAILABLE if another call holds it. CORRUPTION means that a backup is damaged.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/backup_progress.h"
#include "ringkv/restore.h"
#include "ringkv/status.h"
#include "ringkv/store.h"

#pragma GCC visibility push(default)
namespace ringkv {

struct BackupInfo {
  std::string id;           // the start in UTC, such as "20270115T031500Z"
  std::string parent = {};  // the backup that this one adds to; empty for a full backup
  uint64_t cluster_id = 0;
  std::optional<std::string> bucket = {};  // nothing: all buckets
  uint64_t started_at_ms = 0;              // since 1970
  uint64_t ended_at_ms = 0;
  uint64_t keys = 0;  // that a restore finds, including those of the parents
  uint64_t keys_written = 0;
  uint64_t keys_gone = 0;
  uint64_t bytes_written = 0;  // of this backup's own files
  // Equal for backups with the same keys, values and expiry times, even if they come from different clusters.
  std::string content_digest = {};
  bool degraded = false;  // Acknowledged writes may be missing. The warnings say why.
  std::vector<std::string> warnings = {};
  // Set by list_backups if a manifest or a parent is damaged or missing. Other fields may then be empty.
  std::string damage = {};
  bool one_moment = false;     // All keys are as they were at `started_at_ms`.
  std::string completes = {};  // the backup without a moment that the same call has made just before
  std::vector<std::string> excluded_buckets = {};  // in order of name
};

enum class BackupMoment : uint8_t {
  kPrefer,   // Warns if there is no moment, and then tries to add a second backup that has one.
  kRequire,  // Fails with UNAVAILABLE if there is no moment. It never continues an interrupted backup.
  kOff,      // Pauses no writes.
};

struct BackupOptions {
  std::optional<std::string> bucket = {};  // nothing: all buckets; empty: the default bucket
  bool full = false;                       // Makes a full backup even if an incremental one is possible.
  bool strict = false;                     // Fails with UNAVAILABLE instead of making a degraded backup.
  uint64_t bytes_per_second = 50'000'000;  // read from the cluster; 0: no limit
  uint32_t keep = 0;                       // If it isn't 0, prune_backups runs afterwards.
  // How long to wait for hints to members that are up.
  std::chrono::milliseconds hints_timeout = std::chrono::seconds(60);
  // For one request. A failing request is repeated for three times as long, or twelve times if OVERLOADED.
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;
  BackupProgressCallback on_progress = {};
  BackupMoment moment = BackupMoment::kPrefer;
  // The backup leaves these buckets out. They must exist, and `bucket` must not be set.
  std::vector<std::string> excluded_buckets = {};
};

struct PruneReport {
  std::vector<std::string> kept;  // oldest first
  std::vector<std::string> removed;
  uint64_t bytes_freed = 0;
  std::vector<std::string> warnings;
};

struct BackupReport {
  BackupInfo backup;
  bool resumed = false;    // The call has continued an interrupted backup: this one, or the one it completes.
  uint64_t keys_read = 0;  // from the cluster by this call, with or without their values
  uint64_t bytes_read = 0;  // likewise
  // With BackupOptions::keep. The backup is complete even if pruning has failed.
  std::optional<Result<PruneReport>> pruned = {};
};

// Makes the directory if it doesn't exist. The backup is incremental if the directory has an intact one of
// this cluster and this choice of buckets. After a failure or a crash, the same call continues within 24
// hours.
Result<BackupReport> create_backup(Store& store, const std::string& directory,
                                   const BackupOptions& options = {});

// The finished backups, oldest first. It reads only their manifests.
Result<std::vector<BackupInfo>> list_backups(const std::string& directory);

struct BackupDamage {
  std::string file;  // relative to the directory
  std::string fault;
  std::vector<std::string> spoils = {};  // the ids of the backups that need this file
};

struct VerifyOptions {
  std::string id = {};  // empty: the newest backup
  BackupProgressCallback on_progress = {};
  // Compares the files with their checksums, and parses no line. That finds whatever has happened to a file
  // since it was written.
  bool checksums_only = false;
};

struct VerifyReport {
  BackupInfo backup;
  std::vector<std::string> chain = {};  // the ids from the full backup to this one
  uint64_t files = 0;
  uint64_t bytes = 0;
  std::vector<BackupDamage> damage = {};

  // CORRUPTION, naming every bad file, if there is any damage.
  Status status() const;
};

// Reads every byte that the backup needs. Damage doesn't fail the call: check VerifyReport::status().
Result<VerifyReport> verify_backup(const std::string& directory, const VerifyOptions& options = {});

struct ComparisonOptions {
  std::string id = {};                     // empty: the newest backup, chosen as for a restore
  std::optional<std::string> bucket = {};  // nothing: the buckets that the backup was asked for
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;
  BackupProgressCallback on_progress = {};
};

struct KeyDifference {
  enum class Kind : uint8_t {
    kMissing,    // Only the backup has the key.
    kDifferent,  // Its type, its values, their order or their expiry times differ.
    kExtra,      // Only the cluster has the key.
  };

  Kind kind = Kind::kMissing;
  std::string bucket;
  std::string key;
};

// "missing", "different" or "extra".
std::string_view name_of(KeyDifference::Kind kind);

inline constexpr size_t kNamedDifferencesMax = 20;

struct ComparisonReport {
  VerifyReport verified;  // If this shows damage, nothing was compared.
  uint64_t equal = 0;
  uint64_t missing = 0;
  uint64_t different = 0;
  uint64_t extra = 0;
  std::vector<KeyDifference> first = {};  // at most kNamedDifferencesMax

  bool matches() const { return verified.damage.empty() && first.empty(); }
};

// Verifies the backup, and compares it with the live keys of a cluster. Values that have expired don't count.
// It needs the same role as a backup.
Result<ComparisonReport> compare_backup(Store& store, const std::string& directory,
                                        const ComparisonOptions& options = {});

struct PruneOptions {
  uint32_t keep = 0;  // at least 1
  BackupProgressCallback on_progress = {};
};

// Keeps the newest `keep` intact backups of each cluster and choice of buckets, with all that they rest on.
// It also keeps the newest intact one that is not degraded, and the newest with a moment. That one may go if
// the newest backup was made with BackupMoment::kOff. It removes the other ones.
Result<PruneReport> prune_backups(const std::string& directory, const PruneOptions& options);

// The documents of `kvctl backup … --json`.
std::string to_json(const BackupReport& report);
std::string to_json(const std::vector<BackupInfo>& backups);
std::string to_json(const VerifyReport& report);
std::string to_json(const ComparisonReport& report);
std::string to_json(const PruneReport& report);

}  // namespace ringkv
#pragma GCC visibility pop
