// Removes old backups. See prune_backups in ringkv/backup.h.
#pragma once

#include <cstdint>

#include "backup/directory.h"

namespace ringkv::backup {

// `now_ms` can only make it keep more backups.
Result<PruneReport> prune(Directory& directory, const PruneOptions& options, uint64_t now_ms);

}  // namespace ringkv::backup
