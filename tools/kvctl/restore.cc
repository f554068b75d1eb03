// restore, and backup verify --against-cluster.
#include <cstdlib>
#include <string>

#include "ringkv/admin_input.h"
#include "ringkv/backup_steps.h"
#include "ringkv/restore.h"
#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/kvctl/backup_progress.h"
#include "tools/kvctl/flags/backup_flags.h"
#include "tools/kvctl/flags/command_line.h"
#include "tools/kvctl/repository/snapshots.h"
#include "tools/kvctl/restore.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/text/terminal_text.h"

namespace ringkv::tools {
namespace {

struct RestoreVerb {
  std::string directory;
  RestoreOptions options;
  bool yes = false;
  std::string since = {};  // empty: all keys
  Restic download = {};
  std::string snapshot = {};  // empty: the newest
};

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
         also(report.expired, "expired") + also(report.failed, "failed");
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

int run_restore(Session& session, const RestoreVerb& verb) {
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
  if (report.has_work_left && !options.dry_run) complain("repeat the command to continue the restore");
  line_out(session.target().json ? to_json(report) : restored_text(report, options.dry_run));
  return exit_code;
}

RestoreMode restore_mode_of(const std::string& typed) {
  for (const RestoreMode mode :
       {RestoreMode::kEmpty, RestoreMode::kMissing, RestoreMode::kOverwrite, RestoreMode::kExact}) {
    if (lower_case(typed) == name_of(mode)) return mode;
  }
  throw CLI::ValidationError("--mode",
                             display_key(typed) + " is none of empty, missing, overwrite and exact");
}

// An unset variable in a script must not widen --mode exact to the whole bucket.
std::string restore_prefix_of(const std::string& typed) {
  if (typed.empty()) throw CLI::ValidationError("--prefix", "it is empty; leave it out to restore all keys");
  return as_typed(typed);
}

void add_restore_flags(CLI::App& restore, RestoreOptions& options) {
  restore
      .add_option_function<std::string>(
          "--mode", [&options](const std::string& typed) { options.mode = restore_mode_of(typed); },
          "What happens to the keys that the cluster has in the chosen buckets and under the prefix. empty "
          "(the default) refuses to begin if there are any. missing keeps them. overwrite replaces those "
          "that "
          "the backup has. exact also deletes the others, and needs --yes")
      ->type_name("MODE");
  restore
      .add_option_function<std::string>(
          "--into", [&options](const std::string& typed) { options.into = as_typed(typed); },
          "Restore the bucket of --bucket under this name")
      ->type_name("NAME");
  restore
      .add_option_function<std::string>(
          "--prefix", [&options](const std::string& typed) { options.prefix = restore_prefix_of(typed); },
          "Restore only the keys that begin with this")
      ->type_name("P");
  add_excluded_buckets(restore, options.excluded_buckets);
  restore.add_flag("--shift-expiry", options.shift_expiry,
                   "Add the time since the backup's start to every expiry. Without it, values that have "
                   "expired are left out");
  add_backup_rate(restore, options.bytes_per_second,
                  "Write at most this many bytes a second (default: 50MB while the cluster has other "
                  "clients, and no limit otherwise)")
      ->each([&options](const std::string& typed) {
        const Result<uint64_t> rate = parse_rate(typed);
        options.limit_idle_cluster = rate.ok() && *rate != 0;  // "auto" gives 0
      });
  restore.add_flag("--dry-run", options.dry_run,
                   "Count what would be written and deleted, and change nothing");
}

CLI::Option* add_id_flag(CLI::App& restore, const std::string& flag, std::string& id,
                         const std::string& help) {
  const auto read = [&id, flag](const std::string& typed) {
    if (typed.empty()) throw CLI::ValidationError(flag, "it is empty");
    id = backup_id_of(as_typed(typed));
  };
  return restore.add_option_function<std::string>(flag, read, help)->type_name("ID");
}

}  // namespace

int run_compare_backup(Session& session, const CompareBackupVerb& verb) {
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

void add_restore(CommandLine& line) {
  CLI::App& restore = line.verb(
      "restore",
      "Restore a backup into a cluster of any size\n"
      "It verifies the backup, checks the cluster, makes the missing buckets, and then writes the keys of "
      "all buckets, or of the one of --bucket. After an interruption, the same command goes on within 24 "
      "hours. Keys that fail are named, and the exit code is then 3, or 4 if they may have been written.\n"
      "It first waits up to 60 s for the hints that may have counted towards W. If those remain, or too few "
      "owners answer, older values may survive. It then writes what it can, and exits with 3.\n"
      "It needs an ID if DIR has backups of several clusters, or if the newest backup has only one bucket "
      "and older ones have others. It also needs one for a consistent bucket if only an older backup has a "
      "moment. It needs the role admin.\n"
      "Clients can see a restore that is half done, and must not use contexts that they got before it.",
      "kvctl restore /var/backups/ringkv\n"
      "kvctl restore /var/backups/ringkv --bucket carts --mode missing\n"
      "kvctl restore /var/backups/ringkv 20270115T031500Z --bucket carts --into old-carts");
  add_words(restore, {{"DIR", "The directory of backups"}, {"ID", "The backup (default: the newest)", true}});
  auto& asked = line.keep<RestoreVerb>();
  add_restore_flags(restore, asked.options);
  restore.add_flag("--yes", asked.yes, "With --mode exact: really delete the keys that the backup lacks");
  add_id_flag(restore, "--since", asked.since,
              "With --mode exact: write and delete only what has changed since this backup, which the "
              "cluster must equal");
  CLI::Option* download = add_repository(
      restore, "--download", asked.download,
      "First download a snapshot of this restic repository into DIR, which must be new or empty");
  add_id_flag(restore, "--snapshot", asked.snapshot, "The snapshot to download (default: the newest)")
      ->needs(download);
  line.when_given(restore, [&]() -> Verb {
    const auto typed = line.words(restore);
    asked.directory = backup_directory_of(typed[0]);
    if (typed.size() > 1) asked.options.id = backup_id_of(typed[1]);
    asked.options.bucket = line.bucket();
    return {&run_restore, asked, {.is_routed = true}};
  });
}

}  // namespace ringkv::tools
