#include "backup/parent_choice.h"

#include <algorithm>
#include <utility>

#include "backup/catalog.h"
#include "backup/excluded_buckets.h"
#include "backup/format/checksums.h"
#include "base/text.h"

namespace ringkv::backup {
namespace {

Status check_same_cluster(const Directory& directory, const std::vector<CatalogEntry>& catalog,
                          uint64_t cluster_id) {
  const CatalogEntry* other = nullptr;
  for (const CatalogEntry& entry : catalog) {
    if (!entry.has_manifest) continue;
    if (entry.info.cluster_id == cluster_id) return {};
    other = &entry;
  }
  if (other == nullptr) return {};
  return invalid_argument(cat(directory.path(), " holds backups of the cluster ", hex(other->info.cluster_id),
                              ", and this is the cluster ", hex(cluster_id),
                              "; use another directory, or --full to add this cluster to it"));
}

bool is_full_backup_due(const Chain& chain) {
  uint64_t added_bytes = 0;
  for (size_t i = 1; i < chain.manifests.size(); ++i) added_bytes += file_bytes_of(chain.manifests[i]);
  return chain.manifests.size() > kIncrementsMax || added_bytes > file_bytes_of(chain.manifests.front());
}

}  // namespace

Result<ParentChoice> choose_parent(const Directory& directory, uint64_t cluster_id,
                                   const BackupOptions& options) {
  const auto full = [&directory](const std::string& damage = {}) {
    return ParentChoice{
        {directory.path()},
        damage.empty() ? "" : cat("this backup is full, because an earlier one is damaged: ", damage)};
  };
  if (options.full) return full();
  const Result<std::vector<CatalogEntry>> catalog = read_catalog(directory);
  if (!catalog.ok()) return catalog.status();
  if (Status status = check_same_cluster(directory, *catalog, cluster_id); !status.ok()) return status;
  // A backup whose manifest is damaged may be of this series.
  const auto newest = std::find_if(catalog->rbegin(), catalog->rend(), [&](const CatalogEntry& entry) {
    return !entry.has_manifest ||
           (entry.info.cluster_id == cluster_id && entry.info.bucket == options.bucket &&
            entry.info.excluded_buckets == in_order(options.excluded_buckets));
  });
  if (newest == catalog->rend()) return full();
  Result<Chain> chain = read_chain(directory, newest->info.id);
  if (!chain.ok()) return chain.status();
  if (chain->damage.empty() && is_full_backup_due(*chain)) return full();
  const Result<std::vector<BackupDamage>> damage =
      chain->damage.empty() ? check_checksums(directory, *chain, options.on_progress) : chain->damage;
  if (!damage.ok()) return damage.status();
  if (!damage->empty()) return full(cat(damage->front().file, ": ", damage->front().fault));
  return ParentChoice{*std::move(chain)};
}

}  // namespace ringkv::backup
