#include "backup/catalog.h"

#include <map>
#include <string>

#include "base/text.h"

namespace ringkv {
namespace backup {

Result<std::vector<CatalogEntry>> read_catalog(const Directory& directory) {
  struct Parent {
    std::string sha256;
    std::string damage;
  };
  std::map<std::string, Parent> parents;
  std::vector<CatalogEntry> catalog;
  for (const std::string& id : directory.ids()) {
    const Result<Manifest> manifest = directory.manifest(id);
    if (!manifest.ok() && manifest.status().code() != StatusCode::kCorruption) return manifest.status();
    BackupInfo info = manifest.ok() ? info_of(*manifest) : BackupInfo{id};
    if (!manifest.ok()) {
      info.damage = cat(id, "/manifest.json: ", manifest.status().message());
    } else if (const auto parent = parents.find(info.parent); parent != parents.end()) {
      info.damage = parent->second.damage;
      if (info.damage.empty() && parent->second.sha256 != manifest->parent_sha256)
        info.damage = cat(info.parent, " isn't the backup that ", id, " was made from");
    } else if (!info.parent.empty()) {
      info.damage = cat("the backup ", info.parent, " is missing");
    }
    parents[id] = {manifest.ok() ? manifest->sha256 : "", info.damage};
    catalog.push_back({std::move(info), manifest.ok(), manifest.ok() && manifest->moment_is_off});
  }
  return catalog;
}

}  // namespace backup

Result<std::vector<BackupInfo>> list_backups(const std::string& directory) {
  const Result<backup::Directory> opened =
      backup::Directory::open(directory, backup::Directory::Access::kRead);
  if (!opened.ok()) return opened.status();
  Result<std::vector<backup::CatalogEntry>> catalog = backup::read_catalog(*opened);
  if (!catalog.ok()) return catalog.status();
  std::vector<BackupInfo> backups;
  for (backup::CatalogEntry& entry : *catalog) backups.push_back(std::move(entry.info));
  return backups;
}

}  // namespace ringkv
