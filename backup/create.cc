// The steps of create_backup (docs/internals/backup.md).
#include <algorithm>
#include <array>
#include <thread>
#include <utility>

#include "backup/checkpoint.h"
#include "backup/clock_checks.h"
#include "backup/cluster_survey.h"
#include "backup/compared_copy.h"
#include "backup/copy_run.h"
#include "backup/excluded_buckets.h"
#include "backup/parent_choice.h"
#include "backup/prune.h"
#include "base/text.h"
#include "ringkv/backup_steps.h"
#include "ringkv/version.h"

namespace ringkv {
namespace backup {
namespace {

// The pauses before the tries to add a moment. Together they outlast the restart of a member.
constexpr std::array kPausesBeforeMoment = {std::chrono::seconds(0), std::chrono::seconds(2),
                                            std::chrono::seconds(4), std::chrono::seconds(8)};

// Every later id of the directory must come after this one, so an id in the future could never be corrected.
// If the two clocks disagree, the id therefore takes the earlier time.
uint64_t time_for_id(uint64_t started_at_ms) {
  const uint64_t own_ms = SurveyedClock().now_ms();
  return lies_in_future(started_at_ms, own_ms) ? own_ms : started_at_ms;
}

// A backup chooses its parent and its format before it surveys the members.
struct Groundwork {
  ParentChoice parent;
  bool has_fingerprints = false;
};

Manifest new_manifest(const Groundwork& groundwork, const ClusterSurvey& survey, uint64_t started_at_ms,
                      const BackupOptions& options) {
  const Chain& chain = groundwork.parent.chain;
  Manifest manifest{.id = {},
                    .cluster_id = survey.cluster_id,
                    .version = version(),
                    .bucket = options.bucket,
                    .started_at_ms = started_at_ms,
                    .buckets = survey.buckets,
                    .has_fingerprints = groundwork.has_fingerprints,
                    .moment_is_off = options.moment == BackupMoment::kOff,
                    .excluded_buckets = in_order(options.excluded_buckets)};
  leave_out(manifest.excluded_buckets, manifest.buckets);
  // The files of a chain are merged, so they must all sort a bucket's keys by the same tokens. Their lines
  // must also have the same kind of hash.
  if (!chain.manifests.empty() && chain.separators().agree_with(survey.buckets) &&
      chain.newest().has_fingerprints == manifest.has_fingerprints) {
    manifest.parent = chain.newest().id;
    manifest.parent_sha256 = chain.newest().sha256;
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
  bool may_get_moment_later = false;
};

// Changes nothing if it fails.
Status begin_at_cut(Store& store, const Groundwork& groundwork, const BackupOptions& options,
                    BegunBackup& begun) {
  Result<std::unique_ptr<Cut>> cut = Cut::take(store, options.timeout);
  if (!cut.ok()) return cut.status();
  const ClusterSurvey survey = survey_of_cut((*cut)->survey(), begun.survey, options.bucket);
  if (survey.buckets.empty()) return unavailable("the bucket was dropped before the moment");
  if (options.strict && !survey.degradations().empty())
    return unavailable(cat("--strict has given up a degraded moment (", survey.degradations().front(), ")"));
  begun = {survey, new_manifest(groundwork, survey, (*cut)->survey().now_ms, options), *std::move(cut)};
  return {};
}

// Returns an interrupted backup that can go on, or else a new one.
Result<BegunBackup> begin_backup(Store& store, Directory& directory, const Groundwork& groundwork,
                                 uint64_t started_at_ms, const BackupOptions& options) {
  const Result<ClusterSurvey> live = survey_after_hints(store, options);
  if (!live.ok()) return live.status();
  if (options.strict && !live->degradations().empty()) return refuse_degraded(live->degradations().front());
  BegunBackup begun{*live, new_manifest(groundwork, *live, started_at_ms, options)};
  Manifest& manifest = begun.manifest;
  // This comes first, so that a refusal leaves an interrupted backup as it is.
  if (options.moment == BackupMoment::kRequire) {
    if (const Status cut = begin_at_cut(store, groundwork, options, begun); !cut.ok())
      return unavailable(cat("can't back up one moment: ", cut.message())).with_reason(cut.reason());
  }
  const Result<std::optional<Manifest>> interrupted = take_interrupted(directory, manifest, options);
  if (!interrupted.ok()) return interrupted.status();
  if (const std::optional<Manifest>& taken = *interrupted) {
    manifest = *taken;
    manifest.buckets = live->buckets;
    leave_out(manifest.excluded_buckets, manifest.buckets);
    manifest.moment_is_off = options.moment == BackupMoment::kOff;
    begun.resumed = true;
  }
  if (options.moment == BackupMoment::kPrefer) {
    const Status cut =
        begun.resumed ? unavailable("it was interrupted") : begin_at_cut(store, groundwork, options, begun);
    if (!cut.ok()) warn_of_no_moment(cut.message(), manifest);
    begun.may_get_moment_later = !cut.ok() && cut.code() != StatusCode::kForbidden;
  }
  if (Status status = directory.raise_format(manifest.format()); !status.ok()) return status;
  if (!begun.resumed) {
    Result<std::string> id = directory.begin(time_for_id(manifest.started_at_ms));
    if (!id.ok()) return id.status();
    manifest.id = *std::move(id);
  }
  for (const std::string& reason : begun.survey.degradations()) {
    manifest.degraded = true;
    add_warning(reason, manifest);
  }
  add_warning(groundwork.parent.warning, manifest);
  return begun;
}

CopyPlan plan_copy(const Directory& directory, const Manifest& manifest, Chain parent, uint64_t epoch) {
  if (manifest.parent.empty()) parent.manifests.clear();
  CopyPlan plan{.folder = directory.partial_path(manifest.id),
                .format = manifest.format(),
                .parent = std::move(parent),
                .all_buckets = !manifest.bucket,
                .epoch = epoch};
  for (const SurveyedBucket& bucket : manifest.buckets) plan.buckets.push_back(bucket.settings.name);
  if (!plan.is_full()) plan.rules = {plan.parent.newest().buckets, manifest.buckets, manifest.started_at_ms};
  return plan;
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

Status confirm_live_reads(Store& store, const Manifest& manifest, const BackupOptions& options) {
  const Result<ClusterSurvey> after = survey_cluster(store, options);
  // This is the answer if the only bucket of the backup has gone.
  if (after.status().code() == StatusCode::kInvalidArgument && options.bucket)
    return check_buckets_stayed(manifest, {});
  return after.ok() ? check_buckets_stayed(manifest, after->buckets) : after.status();
}

Status finish_backup(Directory& directory, const SurveyedClock& clock, Manifest& manifest) {
  manifest.ended_at_ms = std::max(clock.now_ms(), manifest.started_at_ms);
  manifest.bytes = encode_manifest(manifest).size();
  if (Status status = directory.finish(manifest); !status.ok()) return status;
  remove_checkpoint(directory, manifest.id);
  return {};
}

struct WrittenBackup {
  BackupReport report;
  bool may_get_moment_later = false;
};

Result<WrittenBackup> write_backup(Store& store, Directory& directory, uint64_t cluster_id,
                                   const BackupOptions& options, const SurveyedClock& clock,
                                   const std::string& completes = {}) {
  Result<ParentChoice> parent = choose_parent(directory, cluster_id, options);
  if (!parent.ok()) return parent.status();
  const Result<bool> has_fingerprints = serves_fingerprints(store, options);
  if (!has_fingerprints.ok()) return has_fingerprints.status();
  Groundwork groundwork{*std::move(parent), *has_fingerprints};
  Result<BegunBackup> begun = begin_backup(store, directory, groundwork, clock.now_ms(), options);
  if (!begun.ok()) return begun.status();
  Manifest& manifest = begun->manifest;
  if (!begun->resumed) manifest.completes = completes;

  PageReader pages(store, options, std::move(begun->cut));
  const CopyPlan plan =
      plan_copy(directory, manifest, std::move(groundwork.parent.chain), begun->survey.epoch);
  CopyRun copy(pages, plan, manifest);
  Status status = copy.run(directory, options.on_progress);
  manifest.one_moment = pages.sources().is_one_moment();
  if (!pages.cut_loss().ok()) warn_of_no_moment(pages.cut_loss().message(), manifest);
  if (status.ok() && !manifest.one_moment) status = confirm_live_reads(store, manifest, options);
  if (status.ok()) status = finish_backup(directory, clock, manifest);
  if (status.ok()) {
    return WrittenBackup{{info_of(manifest), begun->resumed, pages.keys_read(), pages.bytes_read()},
                         begun->may_get_moment_later || !pages.cut_loss().ok()};
  }
  if (manifest.slices.empty() || options.moment == BackupMoment::kRequire)
    (void)directory.remove_partial(manifest.id);
  return status;
}

// Returns false if the caller wants to stop.
bool pause_for_moment(std::chrono::seconds pause, const BackupOptions& options) {
  constexpr std::chrono::milliseconds kStep{200};
  for (std::chrono::milliseconds left = pause; left.count() > 0; left -= kStep) {
    std::this_thread::sleep_for(kStep);
    if (options.on_progress && !options.on_progress({"waiting for a moment"})) return false;
  }
  return true;
}

// Adds a backup from a new cut to one that has no moment. If that fails, the first one is the result.
Result<BackupReport> add_moment(Store& store, Directory& directory, BackupReport first, BackupOptions options,
                                const SurveyedClock& clock) {
  options.full = false;
  options.moment = BackupMoment::kRequire;
  Result<WrittenBackup> second = unavailable("it was not tried");
  for (const std::chrono::seconds pause : kPausesBeforeMoment) {
    if (!pause_for_moment(pause, options)) return stopped_by_caller();
    second = write_backup(store, directory, first.backup.cluster_id, options, clock, first.backup.id);
    if (second.status() == stopped_by_caller()) return second.status();
    // A try that has ended with kCutBusy has waited for its turn already.
    if (second.status().code() != StatusCode::kUnavailable ||
        second.status().reason() == StatusReason::kCutBusy)
      break;
  }
  if (!second.ok()) {
    first.backup.warnings.push_back(cat(
        "a second backup, which should add a moment, has failed", options.strict ? " under --strict: " : ": ",
        second.status().message(), "; use --moment require if a backup without a moment should fail"));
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
  const Status excluded = backup::check_excluded(options.excluded_buckets, options.bucket, cluster->buckets);
  if (!excluded.ok()) return excluded;
  if (backup::in_order(options.excluded_buckets).size() == cluster->buckets.size())
    return invalid_argument("the backup would leave out every bucket");
  const SurveyedClock clock(*cluster);
  note_backup_attempt(store, options);
  Result<backup::Directory> opened = backup::Directory::open(directory, backup::Directory::Access::kCreate);
  if (!opened.ok()) return opened.status();
  const Result<backup::WrittenBackup> written =
      backup::write_backup(store, *opened, cluster->cluster_id, options, clock);
  if (!written.ok()) return written.status();
  Result<BackupReport> report = written->report;
  if (written->may_get_moment_later && options.moment == BackupMoment::kPrefer)
    report = backup::add_moment(store, *opened, written->report, options, clock);
  if (!report.ok()) return report;
  if (std::string warning = backup::clock_warning(clock); !warning.empty())
    report->backup.warnings.push_back(std::move(warning));
  if (options.keep != 0)
    report->pruned = backup::prune(*opened, {options.keep, options.on_progress}, clock.now_ms());
  return report;
}

void note_backup_attempt(Store& store, const BackupOptions& options) {
  if (!options.bucket) BackupRequests::ask(store, ClientSurvey{.begins_backup = true}, options.timeout);
}

void note_backup(Store& store, BackupInfo& backup, const BackupOptions& options) {
  if (backup.bucket) return;
  const ClientSurvey note{.finished_backup_ms = std::max<uint64_t>(backup.started_at_ms, 1),
                          .had_moment = backup.one_moment,
                          .missed_moment = !backup.one_moment && options.moment != BackupMoment::kOff};
  const Status told = BackupRequests::ask(store, note, options.timeout).status;
  if (!told.ok())
    backup.warnings.push_back(cat("the cluster couldn't be told of this backup: ", told.message()));
}

Result<BackupReport> create_backup(Store& store, const std::string& directory, const BackupOptions& options) {
  Result<BackupReport> report = create_unnoted_backup(store, directory, options);
  if (report.ok()) note_backup(store, report->backup, options);
  return report;
}

}  // namespace ringkv
