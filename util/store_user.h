// Keeps root from locking the user of a store out of it. That user is the owner of the store's file IDENTITY.
// If root founds a store, it is the owner of the directory.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <optional>
#include <utility>

namespace ringkv {

// Returns the store's user and group. It returns nothing if a store that this process founds would be its
// own.
std::optional<std::pair<uid_t, gid_t>> store_user_of(const std::filesystem::path& directory);

// While root has another user's store open, this object makes give_to_store_user() work in its directory.
class StoreUser {
 public:
  explicit StoreUser(std::filesystem::path directory);
  ~StoreUser();
  StoreUser(const StoreUser&) = delete;
  StoreUser& operator=(const StoreUser&) = delete;

 private:
  const std::filesystem::path directory_;
  bool is_listed_ = false;
};

// Call it for each file or folder that is made. One in such a directory, or in one of its folders, is given
// to the store's user. Any thread may call it, and it keeps errno.
void give_to_store_user(const std::filesystem::path& made);

}  // namespace ringkv
