// Removes old backups. See prune_backups in ringkv/backup.h.
#pragma once

#include "client/backup/directory.h"

namespace ringkv::backup {

Result<PruneReport> prune(Directory& directory, const PruneOptions& options);

}  // namespace ringkv::backup
