#include "client/backup/prune.h"

#include <map>
#include <optional>
#include <set>
#include <utility>

#include "base/text.h"
#include "client/backup/catalog.h"
#include "client/backup/checksums.h"

namespace ringkv {
namespace backup {
namespace {

// Tells whether backups are intact, and reads no file twice.
class IntactCheck {
 public:
  IntactCheck(const Directory& directory, const BackupProgressCallback& on_progress, uint64_t bytes_total)
      : directory_(directory), checksums_(on_progress, bytes_total) {}

  // Returns the first fault of the backup and its ancestors. It is empty if there is none.
  Result<std::string> fault_of(const std::string& id) {
    const Result<Chain> chain = read_chain(directory_, id);
    if (!chain.ok()) return chain.status();
    if (!chain->damage.empty()) return first_of(chain->damage);
    for (const Manifest& manifest : chain->manifests) {
      if (!own_faults_.contains(manifest.id)) {
        const Result<std::vector<BackupDamage>> damage = checksums_.check(directory_, manifest);
        if (!damage.ok()) return damage.status();
        own_faults_[manifest.id] = first_of(*damage);
      }
      if (const std::string& fault = own_faults_[manifest.id]; !fault.empty()) return fault;
    }
    return std::string();
  }

 private:
  static std::string first_of(const std::vector<BackupDamage>& damage) {
    return damage.empty() ? "" : cat(damage.front().file, ": ", damage.front().fault);
  }

  const Directory& directory_;
  Checksums checksums_;
  std::map<std::string, std::string> own_faults_;
};

// A damaged backup doesn't count. It stays until there are `keep` newer intact ones, because most of its keys
// can still be read.
Result<PruneReport> plan_pruning(const Directory& directory, const PruneOptions& options) {
  const Result<std::vector<CatalogEntry>> catalog = read_catalog(directory);
  if (!catalog.ok()) return catalog.status();
  uint64_t bytes = 0;
  for (const CatalogEntry& entry : *catalog) bytes += entry.info.bytes_written;
  IntactCheck intact(directory, options.on_progress, bytes);
  PruneReport plan;
  std::map<std::pair<uint64_t, std::optional<std::string>>, uint32_t> counted_of_series;
  std::set<std::string> needed;
  for (auto entry = catalog->rbegin(); entry != catalog->rend(); ++entry) {
    const BackupInfo& info = entry->info;
    if (!entry->has_manifest) {
      plan.warnings.push_back(cat(info.id, " is left alone, because it is unknown what it holds (",
                                  info.damage, "); remove its folder if you don't need it"));
    } else if (uint32_t& counted = counted_of_series[{info.cluster_id, info.bucket}];
               counted < options.keep) {
      const Result<std::string> fault = intact.fault_of(info.id);
      if (!fault.ok()) return fault.status();
      if (fault->empty()) ++counted;
      if (!fault->empty())
        plan.warnings.push_back(cat(info.id, " is damaged and doesn't count (", *fault, ")"));
    } else if (!needed.contains(info.id)) {
      plan.removed.insert(plan.removed.begin(), info.id);
      continue;
    }
    needed.insert(info.parent);
    plan.kept.insert(plan.kept.begin(), info.id);
  }
  return plan;
}

}  // namespace

Result<PruneReport> prune(Directory& directory, const PruneOptions& options) {
  Result<PruneReport> report = plan_pruning(directory, options);
  if (!report.ok()) return report;
  // Children go first, so a crash leaves no backup without its parent.
  for (auto id = report->removed.rbegin(); id != report->removed.rend(); ++id) {
    const Result<uint64_t> freed = directory.remove(*id);
    if (!freed.ok()) return freed.status();
    report->bytes_freed += *freed;
    const double share =
        static_cast<double>(id - report->removed.rbegin() + 1) / static_cast<double>(report->removed.size());
    if (options.on_progress && !options.on_progress({"removing", 0, report->bytes_freed, share}))
      return stopped_by_caller();
  }
  return report;
}

}  // namespace backup

Result<PruneReport> prune_backups(const std::string& directory, const PruneOptions& options) {
  if (options.keep == 0) return invalid_argument("pruning must keep at least 1 backup");
  Result<backup::Directory> opened = backup::Directory::open(directory, backup::Directory::Access::kChange);
  if (!opened.ok()) return opened.status();
  return backup::prune(*opened, options);
}

}  // namespace ringkv
