#include "backup/backup_choice.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "backup/catalog.h"
#include "backup/clock_checks.h"
#include "backup/excluded_buckets.h"
#include "backup/restore/selection.h"
#include "base/text.h"
#include "ringkv/json.h"

namespace ringkv::backup {
namespace {

constexpr size_t kNamedSeriesMax = 20;

// Returns the newest backup of each series, the newest first. Backups whose manifests are damaged count as
// one more series.
std::vector<CatalogEntry> newest_of_each_series(const std::vector<CatalogEntry>& catalog) {
  std::set<std::tuple<bool, uint64_t, std::optional<std::string>, BucketNames>> seen;
  std::vector<CatalogEntry> newest;
  for (auto entry = catalog.rbegin(); entry != catalog.rend(); ++entry) {
    if (seen.emplace(entry->has_manifest, entry->info.cluster_id, entry->info.bucket,
                     entry->info.excluded_buckets)
            .second)
      newest.push_back(*entry);
  }
  return newest;
}

std::string candidate_text(const CatalogEntry& entry) {
  const BackupInfo& info = entry.info;
  if (!entry.has_manifest) return info.id + " (its manifest is damaged)";
  return cat(info.id, " (", info.bucket ? bucket_phrase(*info.bucket) : "all buckets",
             info.excluded_buckets.empty() ? "" : " but " + short_list(info.excluded_buckets),
             " of the cluster ", hex(info.cluster_id), ", begun at ", utc_text(info.started_at_ms), ")");
}

Status refuse_to_guess(const Directory& directory, const std::string& reason,
                       const std::vector<CatalogEntry>& candidates) {
  std::string message = cat("it is unclear which backup in ", directory.path(), " is meant, because ", reason,
                            ". Repeat the command with an id, such as one of these:");
  for (size_t i = 0; i < std::min(candidates.size(), kNamedSeriesMax); ++i)
    message += "\n  " + candidate_text(candidates[i]);
  return invalid_argument(message);
}

// `fitting` are the backups that can hold the wanted bucket, oldest first. The last one has a manifest.
Status check_newest_is_meant(const Directory& directory, const std::vector<CatalogEntry>& fitting,
                             const WantedBackup& wanted) {
  const BackupInfo& newest = fitting.back().info;
  const std::vector<CatalogEntry> series = newest_of_each_series(fitting);
  if (std::any_of(series.begin(), series.end(), [&newest](const CatalogEntry& entry) {
        return entry.has_manifest && entry.info.cluster_id != newest.cluster_id;
      }))
    return refuse_to_guess(directory, "its backups are of several clusters", series);
  if (!wanted.bucket && newest.bucket && series.size() > 1)
    return refuse_to_guess(directory, "the newest one holds only " + bucket_phrase(*newest.bucket), series);
  for (const std::string& name : newest.excluded_buckets) {
    const auto holds_it = [&name](const CatalogEntry& entry) {
      return entry.info.bucket.value_or(name) == name && !is_among(entry.info.excluded_buckets, name);
    };
    if (!wanted.bucket && !is_among(wanted.excluded_buckets, name) && std::ranges::any_of(series, holds_it))
      return refuse_to_guess(directory, "the newest one lacks " + bucket_phrase(name), series);
  }
  // Ids keep the order in which backups were made in one directory. A backup that was copied in from
  // elsewhere has its place only by the clock that named it.
  if (fitting.size() < 2 || !lies_in_future(newest.started_at_ms, wanted.now_ms)) return {};
  const CatalogEntry& previous = fitting[fitting.size() - 2];
  if (previous.info.id == newest.parent) return {};
  return refuse_to_guess(directory, "the start of the last one lies in the future",
                         {fitting.back(), previous});
}

// Returns null if no intact backup of that cluster has both a moment and the wanted buckets.
const CatalogEntry* newest_with_moment(const std::vector<CatalogEntry>& catalog, uint64_t cluster_id,
                                       const std::optional<std::string>& bucket) {
  const auto newest = std::find_if(catalog.rbegin(), catalog.rend(), [&](const CatalogEntry& entry) {
    const BackupInfo& info = entry.info;
    return info.one_moment && info.damage.empty() && info.cluster_id == cluster_id &&
           (!info.bucket || info.bucket == bucket) && !(bucket && is_among(info.excluded_buckets, *bucket));
  });
  return newest == catalog.rend() ? nullptr : &*newest;
}

}  // namespace

Result<std::string> choose_backup(const Directory& directory, const WantedBackup& wanted) {
  if (!wanted.id.empty()) return directory.choose(wanted.id);
  Result<std::vector<CatalogEntry>> fitting = read_catalog(directory);
  if (!fitting.ok()) return fitting.status();
  std::erase_if(*fitting, [&wanted](const CatalogEntry& entry) {
    if (!wanted.bucket) return false;
    return (entry.info.bucket && entry.info.bucket != wanted.bucket) ||
           is_among(entry.info.excluded_buckets, *wanted.bucket);
  });
  // In these two cases the caller finds out what is wrong with the newest backup, and says so.
  if (fitting->empty()) return directory.choose("");
  if (!fitting->back().has_manifest) return fitting->back().info.id;
  if (Status status = check_newest_is_meant(directory, *fitting, wanted); !status.ok()) return status;
  return fitting->back().info.id;
}

Status check_no_moment_is_passed_over(const Directory& directory, const std::string& id,
                                      const std::optional<std::string>& bucket) {
  const Result<Manifest> manifest = directory.manifest(id);
  if (!manifest.ok() || manifest->one_moment) return {};  // The verification names a damaged manifest.
  const auto is_at_risk = [&bucket](const SurveyedBucket& one) {
    return is_consistent(one.settings) && (!bucket || *bucket == one.settings.name);
  };
  if (std::none_of(manifest->buckets.begin(), manifest->buckets.end(), is_at_risk)) return {};
  const Result<std::vector<CatalogEntry>> catalog = read_catalog(directory);
  if (!catalog.ok()) return catalog.status();
  const CatalogEntry* older =
      newest_with_moment(*catalog, manifest->cluster_id, bucket ? bucket : manifest->bucket);
  if (older == nullptr) return {};
  return refuse_to_guess(directory,
                         cat("the newest one has no moment and may hold half of an atomic write, while ",
                             older->info.id, " has a moment"),
                         {{info_of(*manifest), /*has_manifest=*/true}, *older});
}

std::string no_moment_warning(const Directory& directory, const Manifest& manifest) {
  const std::string warning =
      cat("backup ", manifest.id,
          " has no moment, so its keys are from different times, and it may hold half of an atomic write");
  const Result<std::vector<CatalogEntry>> catalog = read_catalog(directory);
  if (!catalog.ok()) return warning;
  const CatalogEntry* newest = newest_with_moment(*catalog, manifest.cluster_id, manifest.bucket);
  if (newest == nullptr) return warning + "; no other backup of these buckets has one either";
  return cat(warning, "; the newest backup with a moment is ", newest->info.id);
}

Result<std::vector<std::string>> unverified_series(const Directory& directory) {
  const Result<std::vector<CatalogEntry>> catalog = read_catalog(directory);
  if (!catalog.ok()) return catalog.status();
  const std::vector<CatalogEntry> series = newest_of_each_series(*catalog);
  std::vector<std::string> warnings;
  for (size_t i = 1; i < series.size() && warnings.size() < kNamedSeriesMax; ++i) {
    if (!series[0].has_manifest || !series[i].has_manifest) continue;
    warnings.push_back(
        cat("the backup ", candidate_text(series[i]),
            " is the newest of another series, and was not verified; give its id to verify it"));
  }
  return warnings;
}

}  // namespace ringkv::backup
