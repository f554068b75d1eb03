#include "tools/kvctl/flags/backup_flags.h"

#include "ringkv/admin_input.h"
#include "ringkv/text.h"
#include "tools/common/home_path.h"

namespace ringkv::tools {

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

void add_excluded_buckets(CLI::App& verb, std::vector<std::string>& buckets) {
  verb.add_option_function<std::vector<std::string>>(
          "--exclude-bucket",
          [&buckets](const std::vector<std::string>& typed) {
            for (const std::string& name : typed) buckets.push_back(as_typed(name));
          },
          "Leave this bucket out; repeat the flag for several")
      ->allow_extra_args(false)
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll)
      ->type_name("NAME");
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
    if (!restic.repository.starts_with('/') && !restic.repository.contains(':'))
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

}  // namespace ringkv::tools
