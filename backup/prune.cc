#include "backup/prune.h"

#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "backup/catalog.h"
#include "backup/clock_checks.h"
#include "backup/format/checksums.h"
#include "base/text.h"
#include "ringkv/json.h"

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

// What the newer backups of one cluster and choice of buckets amount to.
struct KeptOfSeries {
  uint32_t counted = 0;
  bool has_complete = false;   // One of those that count is not degraded.
  std::string completed = {};  // This backup counts as one with the last that has counted.
  bool lacks_moment = false;   // The newest one has wanted a moment, and none of those that count has one.

  // Returns why this backup stays although enough newer ones count. It is empty if nothing speaks for it.
  std::string_view merit_of(const BackupInfo& info) const {
    if (!has_complete && !info.degraded) return "the newest complete backup";
    return lacks_moment && info.one_moment ? "the newest backup with a moment" : "";
  }
};

// Returns why a backup doesn't count, or an empty string if it does. Such a backup stays until enough newer
// ones count, because most of its keys can still be read.
Result<std::string> reason_not_to_count(const BackupInfo& info, IntactCheck& intact, uint64_t now_ms) {
  // If it was copied in from elsewhere, it sorts behind backups that are newer than it.
  if (lies_in_future(info.started_at_ms, now_ms))
    return cat("doesn't count, because its start lies in the future (", utc_text(info.started_at_ms), ")");
  Result<std::string> fault = intact.fault_of(info.id);
  if (!fault.ok() || fault->empty()) return fault;
  return cat("is damaged and doesn't count (", *fault, ")");
}

Result<PruneReport> plan_pruning(const Directory& directory, const PruneOptions& options, uint64_t now_ms) {
  const Result<std::vector<CatalogEntry>> catalog = read_catalog(directory);
  if (!catalog.ok()) return catalog.status();
  uint64_t bytes = 0;
  for (const CatalogEntry& entry : *catalog) bytes += entry.info.bytes_written;
  IntactCheck intact(directory, options.on_progress, bytes);
  PruneReport plan;
  std::map<std::tuple<uint64_t, std::optional<std::string>, std::vector<std::string>>, KeptOfSeries>
      kept_of_series;
  std::set<std::string> needed;
  for (auto entry = catalog->rbegin(); entry != catalog->rend(); ++entry) {
    const BackupInfo& info = entry->info;
    const std::tuple series(info.cluster_id, info.bucket, info.excluded_buckets);
    if (entry->has_manifest)
      kept_of_series.try_emplace(series, KeptOfSeries{.lacks_moment = !entry->moment_is_off});
    if (!entry->has_manifest) {
      plan.warnings.push_back(cat(info.id, " is left alone, because it is unknown what it holds (",
                                  info.damage, "); remove its folder if you don't need it"));
    } else if (KeptOfSeries& kept = kept_of_series[series];
               kept.counted < options.keep || !kept.merit_of(info).empty()) {
      const Result<std::string> reason = reason_not_to_count(info, intact, now_ms);
      if (!reason.ok()) return reason.status();
      if (reason->empty()) {
        if (info.id != kept.completed && kept.counted++ >= options.keep)
          plan.warnings.push_back(cat(info.id, " is kept too, because it is ", kept.merit_of(info)));
        kept.has_complete |= !info.degraded;
        kept.lacks_moment &= !info.one_moment;
        kept.completed = info.completes;
      } else {
        plan.warnings.push_back(cat(info.id, " ", *reason));
      }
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

Result<PruneReport> prune(Directory& directory, const PruneOptions& options, uint64_t now_ms) {
  Result<PruneReport> report = plan_pruning(directory, options, now_ms);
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
  return backup::prune(*opened, options, SurveyedClock().now_ms());
}

}  // namespace ringkv
