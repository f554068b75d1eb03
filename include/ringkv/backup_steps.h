// Variants of the calls of ringkv/backup.h, for a backup or a restore that is one step of a longer job.
#pragma once

#include <string>

#include "ringkv/backup.h"

#pragma GCC visibility push(default)
namespace ringkv {

// Works like create_backup, but doesn't tell the cluster. Call note_backup when the files are in a safe
// place.
Result<BackupReport> create_unnoted_backup(Store& store, const std::string& directory,
                                           const BackupOptions& options = {});

// Tells the cluster that a backup of all buckets is being tried, so that an alert can notice if none ever
// works. The calls that create a backup do this themselves. Failures are ignored.
void note_backup_attempt(Store& store, const BackupOptions& options = {});

// Tells the cluster of a backup, unless that has only one bucket. A failure is added to the backup's
// warnings.
void note_backup(Store& store, BackupInfo& backup, const BackupOptions& options = {});

// Writes and deletes only the keys that have changed since the backup `since`, on which the chosen one must
// rest. The target must equal that backup, which is not checked. The mode must be kExact, without
// shift_expiry. A repeated call starts from the beginning.
RestoreReport restore_changes(Store& store, const std::string& directory, const std::string& since,
                              RestoreOptions options);

}  // namespace ringkv
#pragma GCC visibility pop
