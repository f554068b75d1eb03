// restore, and backup verify --against-cluster.
#include "ringkv/restore.h"

#include <cstdlib>
#include <string>

#include "ringkv/backup_steps.h"
#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/kvctl/backup_progress.h"
#include "tools/kvctl/files/preflight.h"
#include "tools/kvctl/repository/snapshots.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/text/terminal_text.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {
namespace {

// The XDG Base Directory Specification says to ignore a relative path. Returns nothing without a home.
std::string restore_progress_directory() {
  const char* state = std::getenv("XDG_STATE_HOME");
  if (state != nullptr && state[0] == '/') return std::string(state) + "/ringkv";
  const char* home = std::getenv("HOME");
  return home != nullptr && home[0] == '/' ? std::string(home) + "/.local/state/ringkv" : "";
}

std::string key_in_bucket(const std::string& key, const std::string& bucket) {
  return "key " + display_key(key) + (bucket.empty() ? "" : " in bucket " + display_key(bucket));
}

std::string restored_text(const RestoreReport& report, bool dry_run) {
  const auto also = [](uint64_t count, const std::string& what) {
    return count == 0 ? "" : ", " + std::to_string(count) + ' ' + what;
  };
  const std::string subject = dry_run              ? "dry run of backup "
                              : report.status.ok() ? "restored backup "
                                                   : "incomplete restore of backup ";
  const std::string would_be = dry_run ? "would be " : "";
  return subject + report.id + ": " + counted(report.written, "key") + ' ' + would_be + "written" +
         also(report.deleted, would_be + "deleted") + also(report.skipped, "skipped") +
         also(report.expired, "expired") + also(report.failures.size(), "failed");
}

// A login that may not see hints is refused by the restore itself, and needs no note about them.
Status warn_of_unseen_writes(Session& session) {
  const Result<bool> may_monitor = session.may_monitor();
  if (!may_monitor.ok()) return may_monitor.status();
  return *may_monitor ? warn_of_hints(session, "the restore can't see or replace writes") : Status();
}

void print_comparison(const ComparisonReport& report) {
  for (const KeyDifference& difference : report.first)
    line_out(std::string(name_of(difference.kind)) + ' ' +
             for_standard_output(key_in_bucket(difference.key, difference.bucket)));
  const std::string subject = "backup " + report.verified.backup.id + " is intact";
  const std::string equal = counted(report.equal, "key") + " equal";
  line_out(report.matches()
               ? subject + " and matches the cluster: " + equal
               : subject + " but differs from the cluster: " + equal + ", " + std::to_string(report.missing) +
                     " missing in the cluster, " + std::to_string(report.different) + " different, " +
                     std::to_string(report.extra) + " extra");
}

}  // namespace

int run(Session& session, const RestoreVerb& verb) {
  RestoreOptions options = verb.options;
  if (options.mode == RestoreMode::kExact && !verb.yes && !options.dry_run) {
    complain(
        "nothing was changed; --mode exact deletes the keys that the backup doesn't have. Repeat the command "
        "with --dry-run to count them, or with --yes to restore");
    return kConditionNotMet;
  }
  if (!verb.download.repository.empty()) {
    if (Status status = download_snapshot(verb.download, verb.snapshot, verb.directory); !status.ok())
      return fail(status);
  }
  if (Status status = warn_of_unseen_writes(session); !status.ok()) return fail(status);
  BackupMeter meter;
  options.timeout = session.target().timeout;
  options.progress_directory = restore_progress_directory();
  options.on_progress = meter.callback();
  options.on_warning = [&meter](const std::string& warning) {
    meter.clear();
    complain("warning: " + warning);
  };
  if (options.progress_directory.empty())
    options.on_warning("this restore can't be resumed if it is interrupted: set XDG_STATE_HOME or HOME");
  const RestoreReport report = verb.since.empty()
                                   ? restore_backup(session.store(), verb.directory, options)
                                   : restore_changes(session.store(), verb.directory, verb.since, options);
  meter.clear();
  if (report.id.empty()) return fail(report.status);
  for (const RestoreFailure& failure : report.failures)
    complain(key_in_bucket(failure.key, failure.bucket) + " failed: " + failure.why.to_string());
  const int exit_code = report.status.ok() ? kDone : fail(report.status);
  if (exit_code != kDone && !options.dry_run) complain("repeat the command to continue the restore");
  line_out(session.target().json ? to_json(report) : restored_text(report, options.dry_run));
  return exit_code;
}

int run(Session& session, const CompareBackupVerb& verb) {
  BackupMeter meter;
  ComparisonOptions options = verb.options;
  options.timeout = session.target().timeout;
  options.on_progress = meter.callback();
  const Result<ComparisonReport> report = compare_backup(session.store(), verb.directory, options);
  meter.clear();
  if (!report.ok()) return fail(report.status());
  for (const std::string& warning : report->verified.backup.warnings)
    complain("warning: " + escaped(warning));
  if (session.target().json) line_out(to_json(*report));
  if (!report->verified.damage.empty()) return fail(report->verified.status());
  if (!session.target().json) print_comparison(*report);
  return report->matches() ? kDone : kConditionNotMet;
}

}  // namespace ringkv::tools
