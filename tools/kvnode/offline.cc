#include "tools/kvnode/offline.h"

#include <grp.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <string>

#include "tools/kvnode/signals.h"

namespace ringkv::tools {
namespace {

constexpr gid_t kGroupOfNobody = 65534;

// Files that root made would be of no use to the store's user. And whoever owns the directory can place links
// in it, which root must not follow.
Status become_user_of_store(const struct stat& identity, const std::string& directory) {
  struct stat folder{};
  if (!S_ISREG(identity.st_mode)) return invalid_argument(directory + "/IDENTITY is not a regular file");
  if (identity.st_uid == 0 && (::stat(directory.c_str(), &folder) != 0 || folder.st_uid != 0))
    return forbidden(directory +
                     "/IDENTITY belongs to root, but the directory does not; give both one owner");
  if (identity.st_uid == ::geteuid()) return {};
  const gid_t group = identity.st_gid == 0 ? kGroupOfNobody : identity.st_gid;
  if (::setgroups(0, nullptr) == 0 && ::setgid(group) == 0 && ::setuid(identity.st_uid) == 0) return {};
  return forbidden("only user " + std::to_string(identity.st_uid) + " and root may open " + directory);
}

}  // namespace

bool holds_store(const std::filesystem::path& directory) {
  std::ifstream identity(directory / "IDENTITY");
  for (std::string line; std::getline(identity, line);) {
    if (line == "founded yes") return true;
  }
  return false;
}

Result<Settings> go_offline(const Settings& given) {
  const Options& options = given.options;
  const std::string& directory = options.data_directory;
  if (directory.empty()) return invalid_argument("--offline needs --data DIR");
  const pid_t parent = ::getppid();
  struct stat identity{};
  if (::lstat((directory + "/IDENTITY").c_str(), &identity) != 0) {
    if (errno == EACCES) return forbidden("only the store's user and root may open " + directory);
    return invalid_argument(directory + " holds no store: its file IDENTITY: " + std::strerror(errno));
  }
  if (Status status = become_user_of_store(identity, directory); !status.ok()) return status;
  if (!holds_store(directory))
    return invalid_argument(directory + " holds no store that its user can read, by its file IDENTITY");

  // Ctrl-C must not reach this process too, because a second signal would end it without a flush.
  ::setsid();
  ::prctl(PR_SET_PDEATHSIG, Signals::kEndOnce);  // It comes for each of the parent's threads.
  if (::getppid() != parent) return unavailable("the parent process has ended");

  Settings settings;
  settings.offline = true;
  settings.options = {.data_directory = directory,
                      .memory_bytes = options.memory_bytes,
                      .log_severity = options.log_severity,
                      .tls_cert = options.tls_cert,
                      .tls_key = options.tls_key,
                      .tls_ca = options.tls_ca,
                      .tls_domain = options.tls_domain,
                      .cluster_secret_file = options.cluster_secret_file,
                      .shared = true};
  return settings;
}

Status with_offline_advice(const Status& failure, const Settings& settings) {
  if (!settings.offline || failure.reason() != StatusReason::kNeedsPeerAddress) return failure;
  return invalid_argument(settings.options.data_directory +
                          " belongs to a cluster with other members, so it can't be opened alone. Start its "
                          "node, and use `kvctl --data DIR`");
}

}  // namespace ringkv::tools
