// backup create, list, verify and prune.
#include "ringkv/backup.h"

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "ringkv/backup_steps.h"
#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/kvctl/backup_progress.h"
#include "tools/kvctl/repository/snapshots.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/text/table.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {
namespace {

// A manifest may come from anywhere, so its text must not reach the terminal as it is.
void print_backup_warnings(const BackupInfo& backup) {
  for (const std::string& warning : backup.warnings) complain("warning: " + escaped(warning));
}

std::string moment_remark(const BackupInfo& backup) { return backup.one_moment ? "" : " (no moment)"; }

std::string created_text(const BackupReport& report) {
  const BackupInfo& backup = report.backup;
  std::string text = "backup " + backup.id + (backup.degraded ? " (degraded)" : "") + ": ";
  text += backup.parent.empty()
              ? "full, " + counted(backup.keys, "key")
              : "incremental, " + counted(backup.keys, "key") + " (" + std::to_string(backup.keys_written) +
                    " new or changed, " + std::to_string(backup.keys_gone) + " gone)";
  text += ", " + human_bytes(backup.bytes_written) + " written" + moment_remark(backup);
  return backup.completes.empty() ? text : text + ", completes " + backup.completes;
}

std::string pruned_text(const PruneReport& report) {
  return "removed " + counted(report.removed.size(), "backup") + " (" + human_bytes(report.bytes_freed) +
         "), kept " + std::to_string(report.kept.size());
}

int report_pruning(const Target& target, const Result<PruneReport>& report) {
  if (!report.ok()) return fail(report.status());
  for (const std::string& warning : report->warnings) complain("warning: " + warning);
  if (!target.json) line_out(pruned_text(*report));
  return kDone;
}

Row backup_row(const BackupInfo& backup) {
  if (backup.content_digest.empty()) return {backup.id, "-", "-", "-", "-", "-", "-", "damaged"};
  const auto time = [](uint64_t ms) { return utc_text(ms).substr(0, 19) + 'Z'; };
  const std::string bucket = backup.bucket.value_or("(all)");
  return {backup.id,
          backup.parent.empty() ? "full" : "incremental",
          bucket.empty() ? "(default)" : bucket,
          time(backup.started_at_ms),
          time(backup.ended_at_ms),
          std::to_string(backup.keys),
          human_bytes(backup.bytes_written),
          !backup.damage.empty() ? "damaged"
                                 : (backup.degraded ? "degraded" : "complete") + moment_remark(backup)};
}

// `snapshot` is empty without --upload.
int report_creation(const Target& target, const BackupReport& report, const std::string& snapshot) {
  const std::string& first_id = report.backup.completes.empty() || !report.backup.one_moment
                                    ? report.backup.id
                                    : report.backup.completes;
  if (report.resumed) complain("continued the interrupted backup " + first_id);
  print_backup_warnings(report.backup);
  if (snapshot.empty()) {
    line_out(target.json ? to_json(report) : created_text(report));
  } else {
    auto document = nlohmann::ordered_json::parse(to_json(report));
    document["snapshot"] = snapshot;
    line_out(target.json ? document.dump() : created_text(report) + ", uploaded as snapshot " + snapshot);
  }
  flush_out();
  if (!report.pruned) return kDone;
  if (!report.pruned->ok()) complain("the backup is complete, but pruning has failed");
  return report_pruning(target, *report.pruned);
}

int create_and_upload(Session& session, const CreateBackupVerb& verb, const BackupOptions& options,
                      BackupMeter& meter) {
  const Result<Upload> upload = Upload::prepare(verb.upload, verb.directory);
  if (!upload.ok()) {
    note_backup_attempt(session.store(), options);
    return fail(upload.status());
  }
  Result<BackupReport> report = create_unnoted_backup(session.store(), verb.directory, options);
  const Result<std::string> snapshot =
      report.ok() ? upload->send(report->backup, options.on_progress) : report.status();
  meter.clear();
  if (!snapshot.ok()) {
    if (report.ok()) complain("backup " + report->backup.id + " was made, but not uploaded");
    return fail(snapshot.status());
  }
  note_backup(session.store(), report->backup, options);
  const int exit_code = report_creation(session.target(), *report, *snapshot);
  const Status removed =
      options.keep == 0 ? Status() : upload->remove_old(report->backup, *snapshot, options.keep);
  if (removed.ok()) return exit_code;
  complain("the backup is uploaded, but old snapshots stay until a later run: " + removed.message());
  // A lock is normal after another machine's upload was killed, and a failed job would only be repeated.
  return removed.code() == StatusCode::kOverloaded ? exit_code : kFailed;
}

}  // namespace

int run(Session& session, const CreateBackupVerb& verb) {
  BackupMeter meter;
  BackupOptions options = verb.options;
  options.timeout = session.target().timeout;
  options.on_progress = meter.callback();
  if (!verb.upload.repository.empty()) return create_and_upload(session, verb, options, meter);
  const Result<BackupReport> report = create_backup(session.store(), verb.directory, options);
  meter.clear();
  return report.ok() ? report_creation(session.target(), *report, "") : fail(report.status());
}

int run(const Target& target, const ListBackupsVerb& verb) {
  const Result<std::vector<BackupInfo>> backups = list_backups(verb.directory);
  if (!backups.ok()) return fail(backups.status());
  std::vector<Row> rows = {{"ID", "KIND", "BUCKET", "START", "END", "KEYS", "ADDED", "STATE"}};
  for (const BackupInfo& backup : *backups) rows.push_back(backup_row(backup));
  write_out(target.json ? to_json(*backups) + '\n' : table(rows, {5, 6}));
  flush_out();
  int exit_code = kDone;
  for (const BackupInfo& backup : *backups) {
    if (!backup.damage.empty()) exit_code = fail(corruption(backup.id + " is damaged: " + backup.damage));
  }
  return exit_code;
}

int run(const Target& target, const VerifyBackupVerb& verb) {
  BackupMeter meter;
  const Result<VerifyReport> report = verify_backup(verb.directory, {verb.id, meter.callback()});
  meter.clear();
  if (!report.ok()) return fail(report.status());
  print_backup_warnings(report->backup);
  if (target.json) line_out(to_json(*report));
  if (!report->damage.empty()) return fail(report->status());
  if (target.json) return kDone;
  line_out("backup " + report->backup.id + (report->backup.degraded ? " (degraded)" : "") +
           " is intact: " + counted(report->backup.keys, "key") + " in " + counted(report->files, "file") +
           " of " + counted(report->chain.size(), "backup") + ", " + human_bytes(report->bytes));
  return kDone;
}

int run(const Target& target, const PruneBackupsVerb& verb) {
  BackupMeter meter;
  const Result<PruneReport> report = prune_backups(verb.directory, {verb.keep, meter.callback()});
  meter.clear();
  if (report.ok() && target.json) line_out(to_json(*report));
  return report_pruning(target, report);
}

}  // namespace ringkv::tools
