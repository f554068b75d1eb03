// Lists the backups of a directory from their manifests, without the parts that are large.
#pragma once

#include <vector>

#include "backup/directory.h"

namespace ringkv::backup {

struct CatalogEntry {
  BackupInfo info;  // Its `damage` also covers the manifests of its ancestors.
  bool has_manifest = false;
  bool moment_is_off = false;  // as in Manifest
};

// Oldest first, so a parent comes before its children.
Result<std::vector<CatalogEntry>> read_catalog(const Directory& directory);

}  // namespace ringkv::backup
