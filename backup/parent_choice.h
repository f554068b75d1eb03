// Decides whether a new backup is full, or which chain it adds to.
#pragma once

#include <cstdint>
#include <string>

#include "backup/chain.h"

namespace ringkv::backup {

struct ParentChoice {
  Chain chain;               // without manifests if the backup is full
  std::string warning = {};  // set if it is full because of damage
};

// INVALID_ARGUMENT if the directory has only backups of other clusters, unless BackupOptions::full is set.
Result<ParentChoice> choose_parent(const Directory& directory, uint64_t cluster_id,
                                   const BackupOptions& options);

}  // namespace ringkv::backup
