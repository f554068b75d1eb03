// The steps of create_backup (docs/internals/backup.md).
#include <algorithm>
#include <utility>

#include "base/ring/token.h"
#include "base/text.h"
#include "client/backup/checkpoint.h"
#include "client/backup/clock_checks.h"
#include "client/backup/cluster_survey.h"
#include "client/backup/copy_run.h"
#include "client/backup/parent_choice.h"
#include "client/backup/prune.h"
#include "ringkv/backup_steps.h"
#include "ringkv/version.h"

namespace ringkv {
namespace backup {
namespace {

// Every later id of the directory must come after this one, so an id in the future could never be corrected.
// If the two clocks disagree, the id therefore takes the earlier time.
uint64_t time_for_id(uint64_t started_at_ms) {
  const uint64_t own_ms = SurveyedClock().now_ms();
  return lies_in_future(started_at_ms, own_ms) ? own_ms : started_at_ms;
}

// Returns the manifest of an interrupted backup that can go on, or else that of a new one.
Result<Manifest> begin_backup(Directory& directory, const ParentChoice& parent, const ClusterSurvey& survey,
                              uint64_t started_at_ms, const BackupOptions& options) {
  Manifest manifest{.id = {},
                    .cluster_id = survey.cluster_id,
                    .version = version(),
                    .bucket = options.bucket,
                    .started_at_ms = started_at_ms,
                    .buckets = survey.buckets};
  if (!parent.chain.manifests.empty()) {
    manifest.parent = parent.chain.newest().id;
    manifest.parent_sha256 = parent.chain.newest().sha256;
  }
  const Result<std::optional<Manifest>> interrupted = take_interrupted(directory, manifest, options);
  if (!interrupted.ok()) return interrupted.status();
  if (const std::optional<Manifest>& taken = *interrupted) {
    manifest = *taken;
    manifest.buckets = survey.buckets;
  } else {
    Result<std::string> id = directory.begin(time_for_id(started_at_ms));
    if (!id.ok()) return id.status();
    manifest.id = *std::move(id);
  }
  for (const std::string& reason : survey.degradations()) {
    manifest.degraded = true;
    add_warning(reason, manifest);
  }
  add_warning(parent.warning, manifest);
  return manifest;
}

// The digest of each partition that the newest backup of the chain stands for.
std::vector<std::string> recorded_digests(const Chain& chain) {
  std::vector<std::string> digests;
  for (const Manifest& manifest : chain.manifests) {
    if (digests.size() != manifest.partition_digests.size())
      digests.assign(manifest.partition_digests.size(), "");
    for (size_t i = 0; i < digests.size(); ++i)
      digests[i] = manifest.partition_digests[i].value_or(digests[i]);
    if (!manifest.digests_confirmed) digests.clear();
  }
  return digests;
}

CopyPlan plan_copy(const Directory& directory, const Manifest& manifest, Chain parent,
                   const ClusterSurvey& survey) {
  CopyPlan plan{directory.partial_path(manifest.id),
                std::move(parent),
                {},
                std::vector<bool>(survey.digests.size()),
                manifest.started_at_ms};
  for (const SurveyedBucket& bucket : manifest.buckets) plan.buckets.push_back(bucket.settings.name);
  if (manifest.parent.empty()) {
    plan.parent.manifests.clear();
    return plan;
  }
  // Dropping a bucket changes what is live at once, and the digests only when its records have been erased.
  if (!has_same_buckets(plan.parent.newest().buckets, manifest.buckets)) return plan;
  // A clock that was ahead has hidden values as expired. They are live again, with the same digests.
  if (lies_in_future(plan.parent.newest().started_at_ms, manifest.started_at_ms)) return plan;
  const std::vector<std::string> recorded = recorded_digests(plan.parent);
  if (recorded.size() != survey.digests.size()) return plan;
  for (size_t i = 0; i < recorded.size(); ++i)
    plan.is_unchanged[i] = !recorded[i].empty() && recorded[i] == survey.digests[i];
  return plan;
}

// An interrupted run has read its slices before this run's first survey, which says nothing about them.
std::vector<std::string> digests_of_unread(std::vector<std::string> digests, const Manifest& manifest) {
  const auto partitions = static_cast<uint32_t>(digests.size());
  for (const auto& [index, slice] : manifest.slices) {
    const Partition last = partition_of(last_token_of_slice(index), partitions);
    for (Partition at = partition_of(first_token_of_slice(index), partitions); at <= last; ++at)
      digests[at].clear();
  }
  return digests;
}

// An export names a bucket and not its generation, so a drop could leave a mix of two buckets.
Status check_buckets_stayed(const Manifest& manifest, const std::vector<SurveyedBucket>& now) {
  for (const SurveyedBucket& bucket : manifest.buckets) {
    const auto is_same = [&bucket](const SurveyedBucket& other) {
      return other.settings.name == bucket.settings.name && other.generation == bucket.generation;
    };
    if (std::any_of(now.begin(), now.end(), is_same)) continue;
    return unavailable(cat("the bucket ", display_key(bucket.settings.name),
                           " was dropped during the backup; start the backup again"));
  }
  return {};
}

// `before` are the digests from before the keys were read.
Status finish_backup(Store& store, Directory& directory, const Chain& parent, std::vector<std::string> before,
                     const BackupOptions& options, const SurveyedClock& clock, Manifest& manifest) {
  const Result<ClusterSurvey> after = survey_cluster(store, options);
  // This is the answer if the only bucket of the backup has gone.
  if (after.status().code() == StatusCode::kInvalidArgument && options.bucket)
    return check_buckets_stayed(manifest, {});
  if (!after.ok()) return after.status();
  if (Status status = check_buckets_stayed(manifest, after->buckets); !status.ok()) return status;
  for (size_t i = 0; i < before.size(); ++i) {
    if (before.size() != after->digests.size() || before[i] != after->digests[i]) before[i].clear();
  }
  // With thousands of partitions, repeating all digests would outweigh a small increment.
  const std::vector<std::string> recorded = recorded_digests(parent);
  manifest.partition_digests.assign(before.size(), std::nullopt);
  for (size_t i = 0; i < before.size(); ++i) {
    if (recorded.size() != before.size() || recorded[i] != before[i])
      manifest.partition_digests[i] = before[i];
  }
  manifest.digests_confirmed = true;
  manifest.ended_at_ms = std::max(clock.now_ms(), manifest.started_at_ms);
  manifest.bytes = encode_manifest(manifest).size();
  if (Status status = directory.finish(manifest); !status.ok()) return status;
  remove_checkpoint(directory, manifest.id);
  return {};
}

Result<BackupReport> write_backup(Store& store, Directory& directory, ParentChoice parent,
                                  const BackupOptions& options, const SurveyedClock& clock) {
  const uint64_t started_at_ms = clock.now_ms();
  const Result<ClusterSurvey> survey = survey_after_hints(store, options);
  if (!survey.ok()) return survey.status();
  if (options.strict && !survey->degradations().empty())
    return refuse_degraded(survey->degradations().front());
  // The files of a chain are merged, so they must all sort a bucket's keys by the same tokens.
  if (!parent.chain.separators().agree_with(survey->buckets)) parent.chain.manifests.clear();
  if (Status status = directory.raise_format(format_for(survey->buckets)); !status.ok()) return status;
  Result<Manifest> manifest = begin_backup(directory, parent, *survey, started_at_ms, options);
  if (!manifest.ok()) return manifest.status();
  const bool resumed = manifest->started_at_ms != started_at_ms;
  std::vector<std::string> digests = digests_of_unread(survey->digests, *manifest);

  const CopyPlan plan = plan_copy(directory, *manifest, std::move(parent.chain), *survey);
  PageReader pages(store, options);
  CopyRun copy(pages, plan, *manifest);
  Status status = copy.run(directory, options.on_progress);
  // A key that is created, copied, deleted and purged between the two surveys changes neither digest. Only a
  // key that the parent has too is known to have existed at the first survey.
  for (const uint32_t partition : copy.written_partitions()) digests[partition].clear();
  if (status.ok())
    status = finish_backup(store, directory, plan.parent, std::move(digests), options, clock, *manifest);
  if (status.ok()) return BackupReport{info_of(*manifest), resumed, pages.keys_read(), pages.bytes_read()};
  if (manifest->slices.empty()) (void)directory.remove_partial(manifest->id);
  return status;
}

}  // namespace
}  // namespace backup

Result<BackupReport> create_unnoted_backup(Store& store, const std::string& directory,
                                           const BackupOptions& options) {
  // The cluster is asked first, so that a wrong bucket or a refused login leaves no directory behind.
  const Result<Survey> cluster = backup::survey_any_member(store, options);
  if (!cluster.ok()) return cluster.status();
  const SurveyedClock clock(*cluster);
  Result<backup::Directory> opened = backup::Directory::open(directory, backup::Directory::Access::kCreate);
  if (!opened.ok()) return opened.status();
  Result<backup::ParentChoice> parent = backup::choose_parent(*opened, cluster->cluster_id, options);
  if (!parent.ok()) return parent.status();
  Result<BackupReport> report = backup::write_backup(store, *opened, *std::move(parent), options, clock);
  if (!report.ok()) return report;
  if (std::string warning = backup::clock_warning(clock); !warning.empty())
    report->backup.warnings.push_back(std::move(warning));
  if (options.keep != 0)
    report->pruned = backup::prune(*opened, {options.keep, options.on_progress}, clock.now_ms());
  return report;
}

void note_backup(Store& store, BackupInfo& backup, const BackupOptions& options) {
  if (backup.bucket) return;
  const Status told = WholeKeys(store).note_backup(backup.started_at_ms, options.timeout);
  if (!told.ok())
    backup.warnings.push_back(cat("the cluster couldn't be told of this backup: ", told.message()));
}

Result<BackupReport> create_backup(Store& store, const std::string& directory, const BackupOptions& options) {
  Result<BackupReport> report = create_unnoted_backup(store, directory, options);
  if (report.ok()) note_backup(store, report->backup, options);
  return report;
}

}  // namespace ringkv
