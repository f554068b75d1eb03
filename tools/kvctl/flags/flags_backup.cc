#include <charconv>
#include <memory>
#include <string>
#include <vector>

#include "ringkv/admin_input.h"
#include "ringkv/text.h"
#include "tools/common/home_path.h"
#include "tools/kvctl/flags/verb_flags.h"

namespace ringkv::tools {
namespace {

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
void refuse_bucket_flag(const CLI::App& app, const std::string& verb) {
  if (app.count("--bucket") > 0)
    throw CLI::ValidationError("--bucket", "backup " + verb + " can't be limited to one bucket");
}

}  // namespace

std::string backup_directory_of(const std::string& typed) {
  const Result<std::string> path = expand_home(typed);
  if (!path.ok()) throw CLI::ValidationError("DIR", path.status().message());
  return *path;
}

// The shell's completion leaves a slash behind the name of a folder.
std::string backup_id_of(const std::string& typed) {
  if (typed.empty())
    throw CLI::ValidationError("ID", "it is empty; leave it out to choose the newest backup");
  return typed.size() > 1 && typed.ends_with('/') ? typed.substr(0, typed.size() - 1) : typed;
}

CLI::Option* add_backup_rate(CLI::App& verb, uint64_t& bytes_per_second, const std::string& help) {
  const auto read = [&bytes_per_second](const std::string& text) {
    const Result<uint64_t> rate = parse_rate(text);
    if (!rate.ok()) throw CLI::ValidationError("--rate", rate.status().message());
    if (*rate != 0) bytes_per_second = *rate;  // "auto" leaves the default
  };
  return verb.add_option_function<std::string>("--rate", read, help)->type_name("RATE");
}

CLI::Option* add_repository(CLI::App& verb, const std::string& flag, Restic& restic,
                            const std::string& help) {
  const auto read = [&restic, flag](const std::string& typed) {
    restic.repository = as_typed(typed);
    // restic would take a mistyped location for a local folder, and the backups would stay on this machine.
    if (!restic.repository.starts_with('/') && restic.repository.find(':') == std::string::npos)
      throw CLI::ValidationError(
          flag, "give a restic repository such as s3:https://HOST/BUCKET, or an absolute path");
  };
  CLI::Option* option = verb.add_option_function<std::string>(
      flag, read, help + ". Set RESTIC_PASSWORD_FILE or RESTIC_PASSWORD");
  add_duration(verb, "--repository-timeout", restic.timeout,
               "How long the repository may take to answer (default: 1m)")
      ->needs(option);
  return option->type_name("REPOSITORY");
}

void CommandLine::add_backup() {
  CLI::App& backup = verb(app_, "backup", "Create, list, verify and prune backups",
                          "kvctl backup create /var/backups/ringkv --keep 7");
  backup.require_subcommand(0, 1);
  add_backup_creation(backup);

  CLI::App& list =
      verb(backup, "list",
           "List the backups in a directory\n"
           "It needs no cluster, and reads only the manifests. The exit code is 3 if one of them is "
           "damaged or missing.",
           "kvctl backup list /var/backups/ringkv");
  add_words(list, {{"DIR", "The directory of backups"}});
  when_given(list, [this, &list]() -> Verb {
    refuse_bucket_flag(app_, "list");
    return ListBackupsVerb{backup_directory_of(words(list)[0])};
  });

  add_backup_verification(backup);

  CLI::App& prune = verb(
      backup, "prune",
      "Remove old backups\n"
      "It keeps the newest N backups and all that they rest on. N counts separately for each cluster and "
      "each choice of buckets, and only backups whose checksums are right count. If all N are degraded, it "
      "also keeps the newest complete backup. If none has a moment, it also keeps the newest that has one, "
      "unless the latest was made with --moment off. It needs no cluster.",
      "kvctl backup prune /var/backups/ringkv --keep 7");
  add_words(prune, {{"DIR", "The directory of backups"}});
  const auto keep = std::make_shared<uint32_t>(0);
  add_keep(prune, *keep, "How many backups to keep (at least 1)");
  when_given(prune, [this, &prune, keep]() -> Verb {
    refuse_bucket_flag(app_, "prune");
    const std::string directory = backup_directory_of(words(prune)[0]);
    if (*keep == 0) throw CLI::RequiredError("--keep");
    return PruneBackupsVerb{directory, *keep};
  });
}

void CommandLine::add_backup_creation(CLI::App& backup) {
  CLI::App& create = verb(
      backup, "create",
      "Back up all buckets, or the one of --bucket, while the cluster serves\n"
      "The backup is incremental if DIR has one of this cluster and these buckets. After an interruption, "
      "the "
      "same command goes on within 24 hours. It needs the role read:*, or read on its one bucket.\n"
      "A backup holds the cluster as it was at one moment, with each atomic write whole or not at all. For "
      "that, all writes pause for about one round trip. A moment needs the role read:*, and release 0.5.0 on "
      "all reachable members. In a backup without a moment, two keys may be from different times.\n"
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
  const auto options = std::make_shared<BackupOptions>();
  create.add_flag("--full", options->full, "Make a full backup, even if DIR is of another cluster");
  add_backup_rate(create, options->bytes_per_second, "Read at most this many bytes a second (default: 50MB)");
  create.add_flag("--strict", options->strict, "Fail with exit code 3 instead of making a degraded backup");
  create
      .add_option_function<std::string>(
          "--moment", [options](const std::string& typed) { options->moment = backup_moment_of(typed); },
          "prefer (the default) warns if the backup can't be of one moment. It then tries for a while "
          "to add a second backup that has one. require fails with exit code 3 instead, and "
          "never "
          "continues an interrupted backup. off pauses no writes")
      ->type_name("MODE");
  add_keep(create, options->keep,
           "Afterwards, prune DIR to the newest N backups and the newest complete one. With --upload, also "
           "keep only N snapshots of DIR");
  const auto upload = std::make_shared<Restic>();
  CLI::Option* repository = add_repository(
      create, "--upload", *upload,
      "Verify the backup, and upload DIR to this restic repository, which is made if it doesn't exist");
  create
      .add_flag_callback(
          "--no-read-back", [upload] { upload->reads_back = false; },
          "Don't check the repository after the upload. Archive storage refuses the reads of that check")
      ->needs(repository);
  when_given(create, [this, &create, options, upload]() -> Verb {
    if (app_.count("--bucket") > 0) options->bucket = target_.bucket;
    return CreateBackupVerb{backup_directory_of(words(create)[0]), *options, *upload};
  });
}

void CommandLine::add_backup_verification(CLI::App& backup) {
  CLI::App& verify = verb(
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
  when_given(verify, [this, &verify]() -> Verb {
    const auto typed = words(verify);
    const VerifyBackupVerb asked{backup_directory_of(typed[0]),
                                 typed.size() > 1 ? backup_id_of(typed[1]) : ""};
    if (verify.count("--against-cluster") > 0) {
      const auto bucket = app_.count("--bucket") > 0 ? std::optional(target_.bucket) : std::nullopt;
      return CompareBackupVerb{asked.directory, {.id = asked.id, .bucket = bucket}};
    }
    refuse_bucket_flag(app_, "verify");
    return asked;
  });
}

}  // namespace ringkv::tools
