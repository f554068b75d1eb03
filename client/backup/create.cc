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

Manifest new_manifest(const ParentChoice& parent, const ClusterSurvey& survey, uint64_t started_at_ms,
                      const BackupOptions& options) {
  Manifest manifest{.id = {},
                    .cluster_id = survey.cluster_id,
                    .version = version(),
                    .bucket = options.bucket,
                    .started_at_ms = started_at_ms,
                    .buckets = survey.buckets};
  // The files of a chain are merged, so they must all sort a bucket's keys by the same tokens.
  if (!parent.chain.manifests.empty() && parent.chain.separators().agree_with(survey.buckets)) {
    manifest.parent = parent.chain.newest().id;
    manifest.parent_sha256 = parent.chain.newest().sha256;
  }
  return manifest;
}

void warn_of_no_moment(std::string_view reason, Manifest& manifest) {
  add_warning(cat("this backup is not of one moment: ", reason), manifest);
}

struct BegunBackup {
  ClusterSurvey survey;
  Manifest manifest;
  std::unique_ptr<Cut> cut = {};
  bool resumed = false;
};

// Changes nothing if it fails.
Status begin_at_cut(Store& store, const ParentChoice& parent, const BackupOptions& options,
                    BegunBackup& begun) {
  Result<std::unique_ptr<Cut>> cut = Cut::take(store, options.timeout);
  if (!cut.ok()) return cut.status();
  const ClusterSurvey survey = survey_of_cut((*cut)->survey(), begun.survey, options.bucket);
  if (survey.buckets.empty()) return unavailable("the bucket was dropped before the moment");
  if (options.strict && !survey.degradations().empty()) return unavailable(survey.degradations().front());
  begun = {survey, new_manifest(parent, survey, (*cut)->survey().now_ms, options), *std::move(cut)};
  return {};
}

// Returns an interrupted backup that can go on, or else a new one.
Result<BegunBackup> begin_backup(Store& store, Directory& directory, const ParentChoice& parent,
                                 uint64_t started_at_ms, const BackupOptions& options) {
  const Result<ClusterSurvey> live = survey_after_hints(store, options);
  if (!live.ok()) return live.status();
  if (options.strict && !live->degradations().empty()) return refuse_degraded(live->degradations().front());
  BegunBackup begun{*live, new_manifest(parent, *live, started_at_ms, options)};
  Manifest& manifest = begun.manifest;
  // This comes first, so that a refusal leaves an interrupted backup as it is.
  if (options.moment == BackupMoment::kRequire) {
    if (const Status cut = begin_at_cut(store, parent, options, begun); !cut.ok())
      return unavailable(cat("can't back up one moment: ", cut.message())).with_reason(cut.reason());
  }
  const Result<std::optional<Manifest>> interrupted = take_interrupted(directory, manifest, options);
  if (!interrupted.ok()) return interrupted.status();
  if (const std::optional<Manifest>& taken = *interrupted) {
    manifest = *taken;
    manifest.buckets = live->buckets;
    begun.resumed = true;
  }
  if (options.moment == BackupMoment::kPrefer) {
    const Status cut =
        begun.resumed ? unavailable("it was interrupted") : begin_at_cut(store, parent, options, begun);
    if (!cut.ok()) warn_of_no_moment(cut.message(), manifest);
  }
  if (Status status = directory.raise_format(format_for(manifest.buckets)); !status.ok()) return status;
  if (!begun.resumed) {
    Result<std::string> id = directory.begin(time_for_id(manifest.started_at_ms));
    if (!id.ok()) return id.status();
    manifest.id = *std::move(id);
  }
  for (const std::string& reason : begun.survey.degradations()) {
    manifest.degraded = true;
    add_warning(reason, manifest);
  }
  add_warning(parent.warning, manifest);
  return begun;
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
                   const ClusterSurvey& survey, const PageSources& sources) {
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
  if (!sources.trusts_digests(plan.parent.newest().one_moment)) return plan;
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

// Clears those of the digests from before the live reads that may not describe what was read.
Status confirm_live_reads(Store& store, const Manifest& manifest, const CopyRun& copy,
                          const BackupOptions& options, std::vector<std::string>& before) {
  const Result<ClusterSurvey> after = survey_cluster(store, options);
  // This is the answer if the only bucket of the backup has gone.
  if (after.status().code() == StatusCode::kInvalidArgument && options.bucket)
    return check_buckets_stayed(manifest, {});
  if (!after.ok()) return after.status();
  if (Status status = check_buckets_stayed(manifest, after->buckets); !status.ok()) return status;
  for (size_t i = 0; i < before.size(); ++i) {
    if (before.size() != after->digests.size() || before[i] != after->digests[i]) before[i].clear();
  }
  // A key that is created, copied, deleted and purged between the two surveys changes neither digest. Only a
  // key that the parent has too is known to have existed at the first survey.
  for (const uint32_t partition : copy.written_partitions()) before[partition].clear();
  return {};
}

Status finish_backup(Directory& directory, const Chain& parent, const std::vector<std::string>& digests,
                     const SurveyedClock& clock, Manifest& manifest) {
  // With thousands of partitions, repeating all digests would outweigh a small increment.
  const std::vector<std::string> recorded = recorded_digests(parent);
  manifest.partition_digests.assign(digests.size(), std::nullopt);
  for (size_t i = 0; i < digests.size(); ++i) {
    if (recorded.size() != digests.size() || recorded[i] != digests[i])
      manifest.partition_digests[i] = digests[i];
  }
  manifest.digests_confirmed = true;
  manifest.ended_at_ms = std::max(clock.now_ms(), manifest.started_at_ms);
  manifest.bytes = encode_manifest(manifest).size();
  if (Status status = directory.finish(manifest); !status.ok()) return status;
  remove_checkpoint(directory, manifest.id);
  return {};
}

struct WrittenBackup {
  BackupReport report;
  bool has_lost_moment = false;
};

Result<WrittenBackup> write_backup(Store& store, Directory& directory, uint64_t cluster_id,
                                   const BackupOptions& options, const SurveyedClock& clock,
                                   const std::string& completes = {}) {
  Result<ParentChoice> parent = choose_parent(directory, cluster_id, options);
  if (!parent.ok()) return parent.status();
  Result<BegunBackup> begun = begin_backup(store, directory, *parent, clock.now_ms(), options);
  if (!begun.ok()) return begun.status();
  Manifest& manifest = begun->manifest;
  if (!begun->resumed) manifest.completes = completes;
  std::vector<std::string> digests = digests_of_unread(begun->survey.digests, manifest);

  PageReader pages(store, options, std::move(begun->cut));
  const CopyPlan plan =
      plan_copy(directory, manifest, std::move(parent->chain), begun->survey, pages.sources());
  CopyRun copy(pages, plan, manifest);
  Status status = copy.run(directory, options.on_progress);
  manifest.one_moment = pages.sources().is_one_moment();
  pages.sources().clear_digests_with_intents(digests);
  if (!pages.cut_loss().ok()) warn_of_no_moment(pages.cut_loss().message(), manifest);
  if (status.ok() && !manifest.one_moment)
    status = confirm_live_reads(store, manifest, copy, options, digests);
  if (status.ok()) status = finish_backup(directory, plan.parent, digests, clock, manifest);
  if (status.ok()) {
    return WrittenBackup{{info_of(manifest), begun->resumed, pages.keys_read(), pages.bytes_read()},
                         begun->resumed || !pages.cut_loss().ok()};
  }
  if (manifest.slices.empty() || options.moment == BackupMoment::kRequire)
    (void)directory.remove_partial(manifest.id);
  return status;
}

// Adds a backup from a new cut to one that has lost its moment. If that fails, the first one is the result.
Result<BackupReport> add_moment(Store& store, Directory& directory, BackupReport first, BackupOptions options,
                                const SurveyedClock& clock) {
  options.full = false;
  options.moment = BackupMoment::kRequire;
  Result<WrittenBackup> second =
      write_backup(store, directory, first.backup.cluster_id, options, clock, first.backup.id);
  if (second.status() == stopped_by_caller()) return second.status();
  if (!second.ok()) {
    first.backup.warnings.push_back(
        cat("a second backup, which should add a moment, has failed: ", second.status().message()));
    return first;
  }
  BackupReport& report = second->report;
  for (const std::string& warning : first.backup.warnings)
    report.backup.warnings.push_back(cat("about the preceding backup ", first.backup.id, ": ", warning));
  return BackupReport{report.backup, first.resumed, first.keys_read + report.keys_read,
                      first.bytes_read + report.bytes_read};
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
  const Result<backup::WrittenBackup> written =
      backup::write_backup(store, *opened, cluster->cluster_id, options, clock);
  if (!written.ok()) return written.status();
  Result<BackupReport> report = written->report;
  if (written->has_lost_moment && options.moment == BackupMoment::kPrefer)
    report = backup::add_moment(store, *opened, written->report, options, clock);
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
