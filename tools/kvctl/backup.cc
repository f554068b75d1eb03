// backup create, list, verify and prune.
#include <charconv>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "ringkv/backup.h"
#include "ringkv/backup_steps.h"
#include "ringkv/json.h"
#include "ringkv/text.h"
#include "tools/common/units.h"
#include "tools/kvctl/backup_progress.h"
#include "tools/kvctl/flags/backup_flags.h"
#include "tools/kvctl/flags/command_line.h"
#include "tools/kvctl/repository/snapshots.h"
#include "tools/kvctl/restore.h"
#include "tools/kvctl/standard_output.h"
#include "tools/kvctl/text/table.h"

namespace ringkv::tools {
namespace {

struct CreateBackupVerb {
  std::string directory;
  BackupOptions options;
  Restic upload = {};
};

struct ListBackupsVerb {
  std::string directory;
};

struct VerifyBackupVerb {
  std::string directory;
  std::string id;  // empty: the newest
};

struct PruneBackupsVerb {
  std::string directory;
  uint32_t keep = 0;
};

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
  std::string bucket = backup.bucket.value_or("(all)");
  for (const std::string& name : backup.excluded_buckets)
    bucket += ",-" + (name.empty() ? "(default)" : name);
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

int run_create_backup(Session& session, const CreateBackupVerb& verb) {
  BackupMeter meter;
  BackupOptions options = verb.options;
  options.timeout = session.target().timeout;
  options.on_progress = meter.callback();
  if (!verb.upload.repository.empty()) return create_and_upload(session, verb, options, meter);
  const Result<BackupReport> report = create_backup(session.store(), verb.directory, options);
  meter.clear();
  return report.ok() ? report_creation(session.target(), *report, "") : fail(report.status());
}

int run_list_backups(const Target& target, const ListBackupsVerb& verb) {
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

int run_verify_backup(const Target& target, const VerifyBackupVerb& verb) {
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

int run_prune_backups(const Target& target, const PruneBackupsVerb& verb) {
  BackupMeter meter;
  const Result<PruneReport> report = prune_backups(verb.directory, {verb.keep, meter.callback()});
  meter.clear();
  if (report.ok() && target.json) line_out(to_json(*report));
  return report_pruning(target, report);
}

// CLI11 would read 010 as 8.
CLI::Option* add_keep(CLI::App& verb, uint32_t& keep, const std::string& help) {
  const auto read = [&keep](const std::string& typed) {
    const std::string text = as_typed(typed);
    const std::from_chars_result end = std::from_chars(text.data(), text.data() + text.size(), keep);
    if (end.ec != std::errc() || end.ptr != text.data() + text.size() || keep == 0)
      throw CLI::ValidationError("--keep",
                                 display_key(text) + " isn't a number of backups, which is at least 1");
  };
  return verb.add_option_function<std::string>("--keep", read, help)->type_name("N");
}

BackupMoment backup_moment_of(const std::string& typed) {
  const std::string mode = lower_case(typed);
  if (mode == "prefer") return BackupMoment::kPrefer;
  if (mode == "require") return BackupMoment::kRequire;
  if (mode == "off") return BackupMoment::kOff;
  throw CLI::ValidationError("--moment",
                             display_key(as_typed(typed)) + " is none of prefer, require and off");
}

// A user could expect the flag to protect the backups of other buckets.
void refuse_bucket_flag(const CommandLine& line, const std::string& verb) {
  if (line.bucket())
    throw CLI::ValidationError("--bucket", "backup " + verb + " can't be limited to one bucket");
}

void add_backup_creation(CommandLine& line, CLI::App& backup) {
  CLI::App& create = line.verb(
      backup, "create",
      "Back up all buckets, or the one of --bucket, while the cluster serves\n"
      "The backup is incremental if DIR has one of this cluster and these buckets. After an interruption, "
      "the "
      "same command goes on within 24 hours. It needs the role read:*, or read on its one bucket.\n"
      "A backup holds the cluster as it was at one moment, with each atomic write whole or not at all. For "
      "that, all writes pause for about one round trip. A moment needs the role read:*. In a backup without "
      "a moment, two keys may be from different times.\n"
      "Either kind has every write and delete that W owners acknowledged before its start, or something that "
      "replaced it. A write that asked for a smaller w is in it once the copies have converged.\n"
      "Writes that a hint acknowledged may be missing until the hint arrives, so it waits up to 60 s for "
      "such hints. If a member is down, hints are left or too few owners answer, the backup is marked as "
      "degraded. "
      "A partition without r complete owners, or a key that can't be read, ends it with exit code 3. A node "
      "that dies or a ring that changes doesn't end it.",
      "kvctl backup create /var/backups/ringkv --keep 7\n"
      "kvctl backup create carts-backups --bucket carts --strict");
  add_words(create, {{"DIR", "The directory of backups; it is made if it doesn't exist"}});
  auto& options = line.keep<BackupOptions>();
  add_excluded_buckets(create, options.excluded_buckets);
  create.add_flag("--full", options.full, "Make a full backup, even if DIR is of another cluster");
  add_backup_rate(create, options.bytes_per_second, "Read at most this many bytes a second (default: 50MB)");
  create.add_flag("--strict", options.strict, "Fail with exit code 3 instead of making a degraded backup");
  create
      .add_option_function<std::string>(
          "--moment", [&options](const std::string& typed) { options.moment = backup_moment_of(typed); },
          "prefer (the default) warns if the backup can't be of one moment. It then tries for a while "
          "to add a second backup that has one. require fails with exit code 3 instead, and "
          "never "
          "continues an interrupted backup. off pauses no writes")
      ->type_name("MODE");
  add_keep(create, options.keep,
           "Afterwards, prune DIR to the newest N backups and the newest complete one. With --upload, also "
           "keep only N snapshots of DIR");
  auto& upload = line.keep<Restic>();
  CLI::Option* repository = add_repository(
      create, "--upload", upload,
      "Verify the backup, and upload DIR to this restic repository, which is made if it doesn't exist");
  create
      .add_flag_callback(
          "--no-read-back", [&upload] { upload.reads_back = false; },
          "Don't check the repository after the upload. Archive storage refuses the reads of that check")
      ->needs(repository);
  line.when_given(create, [&]() -> Verb {
    options.bucket = line.bucket();
    return {&run_create_backup,
            CreateBackupVerb{backup_directory_of(line.words(create)[0]), options, upload},
            {.is_routed = true, .gives_way = true}};
  });
}

void add_backup_verification(CommandLine& line, CLI::App& backup) {
  CLI::App& verify = line.verb(
      backup, "verify",
      "Check that a backup is intact\n"
      "It reads every byte that the backup needs, and checks the checksums, the order, the counts and the "
      "content digest. If there is damage, it names each bad file and the backups that it spoils, and the "
      "exit code is 3. It needs no cluster, except with --against-cluster.",
      "kvctl backup verify /var/backups/ringkv");
  add_words(verify, {{"DIR", "The directory of backups"}, {"ID", "The backup (default: the newest)", true}});
  verify.add_flag("--against-cluster")
      ->description(
          "Also compare the backup, or its bucket of --bucket, with the cluster. It counts the keys that are "
          "missing, different or extra there, and names the first 20. The exit code is 1 if there are any");
  line.when_given(verify, [&]() -> Verb {
    const auto typed = line.words(verify);
    const VerifyBackupVerb asked{backup_directory_of(typed[0]),
                                 typed.size() > 1 ? backup_id_of(typed[1]) : ""};
    if (verify.count("--against-cluster") > 0) {
      const CompareBackupVerb compare{asked.directory, {.id = asked.id, .bucket = line.bucket()}};
      return {&run_compare_backup, compare, {.is_routed = true}};
    }
    refuse_bucket_flag(line, "verify");
    return {&run_verify_backup, asked};
  });
}

}  // namespace

void add_backup(CommandLine& line) {
  CLI::App& backup = line.verb("backup", "Create, list, verify and prune backups",
                               "kvctl backup create /var/backups/ringkv --keep 7");
  backup.require_subcommand(0, 1);
  add_backup_creation(line, backup);

  CLI::App& list =
      line.verb(backup, "list",
                "List the backups in a directory\n"
                "It needs no cluster, and reads only the manifests. The exit code is 3 if one of them is "
                "damaged or missing.",
                "kvctl backup list /var/backups/ringkv");
  add_words(list, {{"DIR", "The directory of backups"}});
  line.when_given(list, [&]() -> Verb {
    refuse_bucket_flag(line, "list");
    return {&run_list_backups, ListBackupsVerb{backup_directory_of(line.words(list)[0])}};
  });

  add_backup_verification(line, backup);

  CLI::App& prune = line.verb(
      backup, "prune",
      "Remove old backups\n"
      "It keeps the newest N backups and all that they rest on. N counts separately for each cluster and "
      "each choice of buckets, and only backups whose checksums are right count. If all N are degraded, it "
      "also keeps the newest complete backup. If none has a moment, it also keeps the newest that has one, "
      "unless the latest was made with --moment off. It needs no cluster.",
      "kvctl backup prune /var/backups/ringkv --keep 7");
  add_words(prune, {{"DIR", "The directory of backups"}});
  auto& keep = line.keep<uint32_t>();
  add_keep(prune, keep, "How many backups to keep (at least 1)");
  line.when_given(prune, [&]() -> Verb {
    refuse_bucket_flag(line, "prune");
    const std::string directory = backup_directory_of(line.words(prune)[0]);
    if (keep == 0) throw CLI::RequiredError("--keep");
    return {&run_prune_backups, PruneBackupsVerb{directory, keep}};
  });
}

}  // namespace ringkv::tools
