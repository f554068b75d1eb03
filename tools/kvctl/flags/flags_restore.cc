#include <memory>
#include <string>

#include "ringkv/admin_input.h"
#include "ringkv/restore.h"
#include "ringkv/text.h"
#include "tools/kvctl/flags/verb_flags.h"

namespace ringkv::tools {
namespace {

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

void CommandLine::add_restore() {
  CLI::App& restore = verb(
      app_, "restore",
      "Restore a backup into a cluster of any size\n"
      "It verifies the backup, checks the cluster, makes the missing buckets, and then writes the keys of "
      "all buckets, or of the one of --bucket. After an interruption, the same command goes on within 24 "
      "hours. Keys that fail are named, and the exit code is then 3, or 4 if they may have been written.\n"
      "It needs an ID if DIR has backups of several clusters, or if the newest backup has only one bucket "
      "and older ones have others. It needs the role admin.\n"
      "Clients can see a restore that is half done, and must not use contexts that they got before it. After "
      "the first restore, the cluster can't be downgraded to release 0.1.0.",
      "kvctl restore /var/backups/ringkv\n"
      "kvctl restore /var/backups/ringkv --bucket carts --mode missing\n"
      "kvctl restore /var/backups/ringkv 20270115T031500Z --bucket carts --into old-carts");
  add_words(restore, {{"DIR", "The directory of backups"}, {"ID", "The backup (default: the newest)", true}});
  const auto asked = std::make_shared<RestoreVerb>();
  add_restore_flags(restore, asked->options);
  restore.add_flag("--yes", asked->yes, "With --mode exact: really delete the keys that the backup lacks");
  add_id_flag(restore, "--since", asked->since,
              "With --mode exact: write and delete only what has changed since this backup, which the "
              "cluster must equal");
  CLI::Option* download = add_repository(
      restore, "--download", asked->download,
      "First download a snapshot of this restic repository into DIR, which must be new or empty");
  add_id_flag(restore, "--snapshot", asked->snapshot, "The snapshot to download (default: the newest)")
      ->needs(download);
  when_given(restore, [this, &restore, asked]() -> Verb {
    const auto typed = words(restore);
    asked->directory = backup_directory_of(typed[0]);
    if (typed.size() > 1) asked->options.id = backup_id_of(typed[1]);
    if (app_.count("--bucket") > 0) asked->options.bucket = target_.bucket;
    return *asked;
  });
}

}  // namespace ringkv::tools
