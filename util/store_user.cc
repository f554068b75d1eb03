#include "util/store_user.h"

#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <map>
#include <mutex>
#include <utility>

namespace ringkv {
namespace {

struct StoresOfOthers {
  std::atomic<bool> has_any =
      false;  // Without such a store the mutex is never taken, so no fork can find it held.
  std::mutex mutex;
  std::map<std::filesystem::path, std::pair<uid_t, gid_t>> owners;
};

StoresOfOthers& stores_of_others() {
  static auto* const stores = new StoresOfOthers;
  return *stores;
}

}  // namespace

std::optional<std::pair<uid_t, gid_t>> store_user_of(const std::filesystem::path& directory) {
  struct stat owned{};
  if (::lstat((directory / "IDENTITY").c_str(), &owned) == 0 ||
      (::geteuid() == 0 && ::stat(directory.c_str(), &owned) == 0))
    return std::pair(owned.st_uid, owned.st_gid);
  return std::nullopt;
}

StoreUser::StoreUser(std::filesystem::path directory) : directory_(std::move(directory)) {
  const auto user = store_user_of(directory_);
  if (::geteuid() != 0 || !user || user->first == 0) return;
  StoresOfOthers& stores = stores_of_others();
  const std::lock_guard lock(stores.mutex);
  is_listed_ = stores.owners.try_emplace(directory_, *user).second;
  stores.has_any = true;
}

StoreUser::~StoreUser() {
  if (!is_listed_) return;
  StoresOfOthers& stores = stores_of_others();
  const std::lock_guard lock(stores.mutex);
  stores.owners.erase(directory_);
  stores.has_any = !stores.owners.empty();
}

// A link at the end of the path is not followed, because that user can make any.
void give_to_store_user(const std::filesystem::path& made) {
  StoresOfOthers& stores = stores_of_others();
  if (!stores.has_any) return;
  std::unique_lock lock(stores.mutex);
  auto store = stores.owners.find(made.parent_path());
  if (store == stores.owners.end()) store = stores.owners.find(made.parent_path().parent_path());
  if (store == stores.owners.end()) return;
  const auto [user, group] = store->second;
  lock.unlock();
  const int error = errno;
  [[maybe_unused]] const int result = ::lchown(made.c_str(), user, group);
  errno = error;
}

}  // namespace ringkv
