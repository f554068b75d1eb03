#include "ringkv/restore.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "backup/backup_choice.h"
#include "backup/bucket_walk.h"
#include "backup/clock_checks.h"
#include "backup/cluster_survey.h"
#include "backup/excluded_buckets.h"
#include "backup/restore/drop_watch.h"
#include "backup/restore/key_indexer.h"
#include "backup/restore/restore_buckets.h"
#include "backup/restore/restore_journal.h"
#include "backup/restore/restore_writer.h"
#include "base/plants.h"
#include "base/ring/ring_description.h"
#include "base/text.h"
#include "client/api/admin/counted.h"
#include "ringkv/admin.h"
#include "ringkv/backup_steps.h"
#include "util/local_path.h"

namespace ringkv::backup {
namespace {

constexpr std::chrono::seconds kJournalInterval{2};
constexpr const char* kOtherModesAdvice =
    "Nothing was written. Use --mode missing to keep the cluster's keys, --mode overwrite to replace those "
    "that the backup has, or --mode exact to also delete the others. --exclude-bucket leaves a bucket out";

Status check_restore_options(const RestoreOptions& options) {
  if (options.into && !options.bucket)
    return invalid_argument("--into renames one bucket, so it needs --bucket");
  return options.into && !options.into->empty() ? check_name("bucket name", *options.into) : Status();
}

// A restore's imports ignore size limits, for which the nodes demand this role. This check only fails sooner.
Status check_may_restore(Admin admin) {
  const Result<CallerInfo> caller = admin.whoami();
  if (!caller.ok()) return caller.status();
  if (std::ranges::contains(caller->roles, "admin")) return {};
  return forbidden(cat("a restore needs the role admin, which ", display_key(caller->name), " doesn't have"));
}

// Leaves out the selected buckets that the cluster lacks.
BucketGenerations target_generations(const Selection& selection, const std::vector<SurveyedBucket>& present) {
  BucketGenerations generations;
  for (const auto& names : selection.buckets) {
    for (const SurveyedBucket& bucket : present) {
      if (bucket.settings.name == names.second) generations[names.second] = bucket.generation;
    }
  }
  return generations;
}

Status exclude_buckets(const RestoreOptions& options, const Manifest& manifest, const Survey& target,
                       Selection& selection) {
  std::vector<SurveyedBucket> known = manifest.buckets;
  known.insert(known.end(), target.buckets.begin(), target.buckets.end());
  for (const std::string& name : manifest.excluded_buckets) known.emplace_back().settings.name = name;
  if (Status status = check_excluded(options.excluded_buckets, options.bucket, known); !status.ok())
    return status;
  for (const std::string& name : options.excluded_buckets) selection.buckets.erase(name);
  return selection.buckets.empty() ? invalid_argument("the restore would leave out every bucket") : Status();
}

// The part of a restore that follows the verification of the backup.
class RestoreRun {
 public:
  RestoreRun(Store& store, const RestoreOptions& options, const Directory& directory, const Chain& chain,
             Selection selection, Survey survey, RingInfo ring, RestoreReport& report)
      : store_(store),
        options_(options),
        directory_(directory),
        chain_(chain),
        survey_(std::move(survey)),
        ring_(std::move(ring)),
        streams_(streams_for(chain, ring_)),
        existing_(target_generations(selection, survey_.buckets)),
        report_(report),
        selection_(std::move(selection)),
        journal_(options, chain.newest(), survey_.cluster_id, existing_, selection_.clock, streams_),
        writer_(store, options, target(), journal_, report) {
    selection_.expiry_shift_ms = journal_.expiry_shift_ms();
  }

  Status run() {
    if (Status status = prepare_target(); !status.ok()) return status;
    report_.id = chain_.newest().id;
    Status status = write_keys();
    if (status.ok() && options_.mode == RestoreMode::kExact && selection_.backups_skipped == 0)
      status = delete_other_keys();
    writer_.drain();
    if (status.ok() && drops_) status = drops_->check_with_all_members();
    if (status.ok()) status = check_nothing_has_survived();
    report_.has_work_left = !status.ok() || report_.failed > report_.refused;
    if (report_.failed > 0) status = failure_summary(status);
    if (status.ok()) {
      journal_.remove();
    } else {
      journal_.save();
    }
    return status;
  }

 private:
  using Action = RestoreAction;
  // The entry is null if the backup lacks the key.
  using TargetVisit =
      std::function<Status(const std::string& bucket, ExportedKey found, const KeyIndex::Entry* entry)>;

  // A bucket of the target must have the backup's conflict rule, so the manifest tells which are consistent.
  RestoreWriter::Target target() const {
    RestoreWriter::Target target;
    for (const SurveyedBucket& bucket : target_buckets(chain_.newest(), selection_)) {
      if (is_consistent(bucket.settings)) target.consistent_buckets.insert(bucket.settings.name);
      if (!existing_.contains(bucket.settings.name)) target.new_buckets.insert(bucket.settings.name);
    }
    target.layout = {ring_.partitions,
                     changes_tokens(chain_, selection_) ? std::nullopt : std::optional(streams_)};
    return target;
  }

  Status prepare_target() {
    Admin admin(store_, options_.timeout);
    const Result<BucketPlan> plan = plan_buckets(chain_.newest(), selection_, survey_, ring_);
    if (!plan.ok()) return plan.status();
    if (Status status = wait_for_hints(); !status.ok()) return status;
    if (options_.mode == RestoreMode::kEmpty) {
      Status status = journal_.resumes() ? check_has_only_restored_keys() : check_is_empty();
      if (!status.ok()) return status;
    }
    for (const std::string& warning : plan->warnings) warn(warning);
    warn_of_circumstances();
    if (options_.dry_run) return {};
    for (const auto& [bucket, indexes] : plan->indexes_to_add) {
      if (Status status = admin.change_bucket(bucket, {.indexes = indexes}); !status.ok()) return status;
    }
    for (const BucketInfo& bucket : plan->to_create) {
      if (Status status = admin.create_bucket(bucket); !status.ok()) return status;
    }
    const Result<ClusterSurvey> survey = survey_cluster(store_, {.timeout = options_.timeout});
    if (!survey.ok()) return survey.status();
    // The buckets that were there keep the generations in which they were checked.
    BucketGenerations generations = existing_;
    generations.merge(target_generations(selection_, survey->buckets));
    drops_.emplace(store_, options_.timeout, generations, survey->epoch);
    journal_.begin(std::move(generations));
    if (!journal_.failure().ok())
      warn("this restore can't be resumed if it is interrupted: " + journal_.failure().message());
    return {};
  }

  // Neither a new bucket nor a consistent one has hints.
  Status wait_for_hints() {
    const auto may_have_hints = [this](const SurveyedBucket& bucket) {
      return existing_.contains(bucket.settings.name) && !is_consistent(bucket.settings);
    };
    if (std::none_of(survey_.buckets.begin(), survey_.buckets.end(), may_have_hints)) return {};
    const Result<ClusterSurvey> survey = survey_after_hints(store_, {.hints_timeout = options_.hints_timeout,
                                                                     .timeout = options_.timeout,
                                                                     .on_progress = options_.on_progress});
    if (!survey.ok()) return survey.status();
    // A write that a hint has acknowledged lies on at least two members.
    if (survey->silent_members.size() >= 2 && ring_.members.size() > ring_.replicas)
      note_doubt(cat(short_list(survey->silent_members),
                     " were down, and may hold writes that no other member has"));
    if (survey->hints > 0)
      note_doubt(cat(counted(survey->hints, "hint"), " had not been delivered at the start"));
    return {};
  }

  void note_doubt(const std::string& reason) {
    if (doubt_.empty()) doubt_ = reason;
  }

  Status check_nothing_has_survived() {
    if (writer_.unconfirmed() > 0)
      note_doubt(cat("too few owners have answered for ", counted(writer_.unconfirmed(), "key")));
    if (doubt_.empty()) return {};
    return unavailable(cat("values from before the restore may survive, because ", doubt_,
                           "; it can be completed once all members are up"));
  }

  Status walk(const ExportOptions& keys, const std::function<Status(ExportedKey)>& visit) {
    const Result<std::string> degraded = walk_bucket(store_, keys, visit);
    if (degraded.ok()) note_doubt(*degraded);
    return degraded.status();
  }

  Status check_is_empty() {
    for (const auto& bucket : existing_) {
      const auto refuse = [&bucket](const ExportedKey& found) {
        return invalid_argument(cat(bucket_phrase(bucket.first), " is not empty: it has the key ",
                                    display_key(found.whole.key), ". ", kOtherModesAdvice));
      };
      if (Status status = walk(keys_of(bucket.first, {}), refuse); !status.ok()) return status;
    }
    return {};
  }

  // Clients or another restore may have written since the interruption. The writer checks partial keys.
  Status check_has_only_restored_keys() {
    const auto check = [this](const std::string& bucket, ExportedKey found, const KeyIndex::Entry* entry) {
      drop_expired_siblings(found.whole, selection_.clock);
      if (found.whole.siblings.empty()) return Status();
      if (entry != nullptr &&
          (entry->content_hash == content_hash_of(found.whole) ||
           entry->is_outdated(selection_.clock.now_ms()) || journal_.is_partial(bucket, found.whole.key)))
        return Status();
      return invalid_argument(cat("the interrupted restore can't continue, because ", bucket_phrase(bucket),
                                  " has been written to since: its key ", display_key(found.whole.key),
                                  " is not from backup ", chain_.newest().id, ". ", kOtherModesAdvice));
    };
    return walk_target("checking the keys that were restored", /*values=*/true, check);
  }

  void warn_of_circumstances() {
    const Manifest& manifest = chain_.newest();
    if (const std::string warning = clock_warning(selection_.clock); !warning.empty()) warn(warning);
    if (options_.shift_expiry && lies_in_future(manifest.started_at_ms, selection_.clock.now_ms()))
      warn(cat("the start of backup ", manifest.id, " lies in the future, so no expiry time is shifted"));
    if (manifest.degraded) {
      warn(cat("backup ", manifest.id,
               " is degraded, so it may lack writes that were acknowledged; its manifest says why"));
    }
    if (!manifest.one_moment) warn(no_moment_warning(directory_, manifest));
    for (const std::string& name : manifest.excluded_buckets) {
      if (!options_.bucket && !is_among(options_.excluded_buckets, name))
        warn(cat("backup ", manifest.id, " was made without ", bucket_phrase(name),
                 ", so that is not restored"));
    }
    report_.resumed = journal_.resumes();
    if (report_.resumed) {
      warn(cat("this continues an interrupted restore, and skips the keys that are done already; delete ",
               journal_.path(), " to start from the beginning"));
    }
  }

  Status write_keys() {
    BackupProgress progress{.phase = "restoring"};
    auto journal_due = std::chrono::steady_clock::now() + kJournalInterval;
    return walk_selection_spread(chain_, selection_, streams_, [&](SelectedKey key) {
      const Action action = action_for(key, progress.keys);
      progress = {progress.phase, progress.keys + 1, progress.bytes + payload_bytes(key.whole),
                  key.share_done};
      if (!key.whole.siblings.empty()) {
        writer_.add(action, std::move(key));
      } else if (selection_.backups_skipped > 0) {
        writer_.add(Action::kDelete, std::move(key));
      } else {
        ++report_.expired;
      }
      if (std::chrono::steady_clock::now() >= journal_due) {
        bool awaits_answers = true;
        if (planted(Plant::kJournalBeforeRuns)) awaits_answers = false;
        if (awaits_answers) writer_.drain();
        journal_.advance(report_.failed == 0 ? progress.keys : 0);
        journal_due = std::chrono::steady_clock::now() + kJournalInterval;
      }
      return may_go_on(progress);
    });
  }

  // `keys_before` is the number of selected keys that come before this one.
  Action action_for(const SelectedKey& key, uint64_t keys_before) const {
    if (!existing_.contains(key.bucket) && options_.dry_run) return Action::kWrite;
    // A resumed restore in mode `empty` has checked that all keys of the target are from the backup.
    const bool keeps_keys = options_.mode == RestoreMode::kMissing ||
                            (options_.mode == RestoreMode::kEmpty && journal_.resumes());
    if (journal_.is_partial(key.bucket, key.whole.key))
      return keeps_keys ? Action::kWriteIfPartial : Action::kWrite;
    const bool was_done = keys_before < journal_.keys_done();
    if (keeps_keys)
      return journal_.resumes() && !was_done ? Action::kWriteUnlessConfirmed : Action::kWriteIfAbsent;
    return was_done ? Action::kWriteIfDifferent : Action::kWrite;
  }

  Status delete_other_keys() {
    writer_.drain();
    if (Status status = drops_ ? drops_->check_with_all_members() : Status(); !status.ok()) return status;
    const auto delete_other = [this](const std::string& bucket, ExportedKey found,
                                     const KeyIndex::Entry* entry) {
      if (entry == nullptr) writer_.add(Action::kDelete, {bucket, found.token, std::move(found.whole)});
      return Status();
    };
    return walk_target("looking for keys to delete", /*values=*/false, delete_other);
  }

  // Visits the selected keys of the target. It leaves out the buckets that this run has made.
  Status walk_target(std::string_view phase, bool values, const TargetVisit& visit) {
    if (existing_.empty()) return {};
    const std::vector<TokenSpan> spans = KeyIndex::spans_for(chain_);
    const auto parts = static_cast<double>(spans.size() * existing_.size());
    double parts_done = 0;
    BackupProgress progress{.phase = phase};
    KeyIndexer indexer(chain_, selection_, spans, options_.on_progress);
    for (const TokenSpan& span : spans) {
      Result<KeyIndex> index = indexer.next();
      if (!index.ok()) return index.status();
      for (const auto& bucket : existing_) {
        ExportOptions keys = keys_of(bucket.first, span);
        keys.values = values;
        Status walked = walk(keys, [&](ExportedKey found) {
          progress = {phase, progress.keys + 1, progress.bytes + payload_bytes(found.whole),
                      (parts_done + share_of_span(span, found.token)) / parts};
          const KeyIndex::Entry* entry = index->find(found.token, bucket.first, found.whole.key);
          const Status status = visit(bucket.first, std::move(found), entry);
          return status.ok() ? may_go_on(progress) : status;
        });
        if (!walked.ok()) return walked;
        ++parts_done;
      }
    }
    return {};
  }

  ExportOptions keys_of(const std::string& bucket, const TokenSpan& span) const {
    return {.bucket = bucket,
            .prefix = selection_.prefix,
            .first_token = span.first,
            .last_token = span.last,
            .values = false,
            .timeout = options_.timeout};
  }

  Status may_go_on(const BackupProgress& progress) {
    if (writer_.has_given_up()) return unavailable("it has stopped early because of these failures");
    if (Status status = drops_ ? drops_->check_if_due() : Status(); !status.ok()) return status;
    return !options_.on_progress || options_.on_progress(progress) ? Status() : stopped_by_caller();
  }

  // `stop` says why the restore has ended early, if it has.
  Status failure_summary(const Status& stop) const {
    const auto& failures = report_.failures;
    const bool is_unknown = std::any_of(failures.begin(), failures.end(), [](const RestoreFailure& failure) {
      return failure.why.code() == StatusCode::kUnknownOutcome;
    });
    return {is_unknown ? StatusCode::kUnknownOutcome : StatusCode::kUnavailable,
            cat("the restore is incomplete: ", counted(report_.failed, "key"), " failed",
                report_.refused == 0 ? "" : cat(", of which the cluster has refused ", report_.refused),
                stop.ok() ? "" : "; " + stop.message())};
  }

  void warn(const std::string& warning) {
    report_.warnings.push_back(warning);
    if (options_.on_warning) options_.on_warning(warning);
  }

  Store& store_;
  const RestoreOptions& options_;
  const Directory& directory_;
  const Chain& chain_;
  const Survey survey_;
  const RingInfo ring_;
  const uint32_t streams_;
  const BucketGenerations existing_;  // the selected buckets that the target had at the start
  RestoreReport& report_;

  Selection selection_;
  RestoreJournal journal_;
  RestoreWriter writer_;
  std::optional<DropWatch> drops_;  // from the first write on
  std::string doubt_;               // This says why older values may survive the restore.
};

Status verify_and_restore(Store& store, const std::string& path, const std::optional<std::string>& since,
                          const RestoreOptions& options, RestoreReport& report) {
  if (Status status = check_restore_options(options); !status.ok()) return status;
  const Result<Directory> directory = Directory::open(path, Directory::Access::kRead);
  if (!directory.ok()) return directory.status();
  if (Status status = check_may_restore(Admin(store, options.timeout)); !status.ok()) return status;
  Result<Survey> survey = WholeKeys(store).survey({.timeout = options.timeout});
  if (!survey.ok()) return survey.status();
  const Result<std::string> id = choose_backup(
      *directory, {options.id, options.bucket, SurveyedClock(*survey).now_ms(), options.excluded_buckets});
  if (!id.ok()) return id.status();
  if (options.id.empty()) {
    if (Status status = check_no_moment_is_passed_over(*directory, *id, options.bucket); !status.ok())
      return status;
  }
  const Result<Chain> chain =
      verified_chain(*directory, *id, options.on_progress, {.bucket = options.bucket});
  if (!chain.ok()) return chain.status();
  Result<Selection> selection = select_buckets(chain->newest(), options.bucket);
  if (!selection.ok()) return selection.status();
  if (options.bucket && options.into) selection->buckets[*options.bucket] = *options.into;
  if (Status status = exclude_buckets(options, chain->newest(), *survey, *selection); !status.ok())
    return status;
  selection->prefix = options.prefix;
  if (since) {
    const auto& all = chain->manifests;
    const auto base =
        std::find_if(all.begin(), all.end(), [&](const Manifest& one) { return one.id == *since; });
    if (base == all.end() || *since == *id)
      return invalid_argument(
          cat("backup ", *id, " doesn't rest on ", display_key(*since), "; leave out --since"));
    selection->backups_skipped = base - all.begin() + 1;
  }
  // The verification may have taken hours.
  survey = WholeKeys(store).survey({.timeout = options.timeout});
  if (!survey.ok()) return survey.status();
  aim_at(*survey, chain->newest(), *selection);
  Result<RingInfo> ring = Admin(store, options.timeout).ring();
  if (!ring.ok()) return ring.status();
  return RestoreRun(store, options, *directory, *chain, *std::move(selection), *std::move(survey),
                    *std::move(ring), report)
      .run();
}

}  // namespace
}  // namespace ringkv::backup

namespace ringkv {

std::string_view name_of(RestoreMode mode) {
  switch (mode) {
    case RestoreMode::kEmpty:
      return "empty";
    case RestoreMode::kMissing:
      return "missing";
    case RestoreMode::kOverwrite:
      return "overwrite";
    case RestoreMode::kExact:
      return "exact";
  }
  return "unknown";
}

RestoreReport restore_backup(Store& store, const std::string& directory, const RestoreOptions& options) {
  RestoreReport report{.status = check_local_path(options.progress_directory)};
  if (!report.status.ok()) return report;
  RestoreOptions resolved = options;
  resolved.progress_directory = absolute_path(options.progress_directory);
  report.status = backup::verify_and_restore(store, directory, std::nullopt, resolved, report);
  return report;
}

RestoreReport restore_changes(Store& store, const std::string& directory, const std::string& since,
                              RestoreOptions options) {
  if (options.mode != RestoreMode::kExact || options.shift_expiry)
    return {invalid_argument("--since needs --mode exact, and can't be used with --shift-expiry")};
  options.progress_directory.clear();  // A journal counts the keys of the whole backup.
  RestoreReport report;
  report.status = backup::verify_and_restore(store, directory, since, options, report);
  return report;
}

}  // namespace ringkv
