// Keeps copies of a backup directory as the snapshots of a restic repository (docs/backup.md).
//
// A snapshot holds the whole directory, so removing one never breaks another's chain of increments. It has
// the tag "ringkv". Its host names the series and not the machine, because a pod's name changes with each
// run.
#pragma once

#include <cstdint>
#include <string>

#include "ringkv/backup.h"
#include "tools/kvctl/repository/restic.h"

namespace ringkv::tools {

class Upload {
 public:
  // Checks restic, the password and the connection, and changes nothing.
  static Result<Upload> prepare(const Restic& restic, const std::string& directory);

  // Checks the backup's checksums, makes the repository if there is none, and returns the new snapshot's id.
  // With Restic::reads_back, it succeeds only if the repository then passes a check, and uploads again what
  // the repository has lost. A repair adds a warning to `backup`.
  Result<std::string> send(BackupInfo& backup, const BackupProgressCallback& on_progress) const;
  // Keeps the new snapshot, and `keep` - 1 earlier ones of the same series and directory.
  Status remove_old(const BackupInfo& backup, const std::string& snapshot, uint32_t keep) const;

 private:
  Status create_repository() const;
  Result<std::string> add_snapshot(const BackupInfo& backup) const;
  Result<std::string> replace_damaged(const BackupInfo& backup, const Result<std::string>& snapshot) const;
  Status check_repository() const;

  Restic restic_;
  std::string directory_;  // canonical
  bool has_repository_ = false;
};

// Fetches the snapshot whose id begins with `wanted`, or the newest if that is empty. The directory must be
// new, empty, or an earlier download of the same snapshot. The repository is only read. If restic can't read
// some snapshot, the newest is unknown, and the call fails unless `wanted` is given.
Status download_snapshot(const Restic& restic, const std::string& wanted, const std::string& directory);

}  // namespace ringkv::tools
