#include "storage/engine/files.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstring>
#include <thread>
#include <utility>
#include <vector>

#include "base/environment/forks.h"
#include "base/text.h"
#include "storage/engine/directory_entries.h"
#include "util/file_io.h"
#include "util/store_user.h"

namespace ringkv {
namespace {

namespace fs = std::filesystem;

Status system_failure(std::string_view what, const fs::path& path) {
  std::string message = cat(what, " ", path.string(), ": ", std::strerror(errno));
  if (errno == ENOSPC || errno == EDQUOT) return out_of_space(std::move(message));
  return unavailable(std::move(message));
}

// A child of fork() shares the lock until it has closed its copy of the descriptor. So the holder unlocks
// explicitly, and can claim the directory again before a new child has even run.
class HeldLock final : public Files::Claim {
 public:
  explicit HeldLock(const fs::path& directory)
      : directory_(directory),
        is_new_(::access(path().c_str(), F_OK) != 0),
        file_(path(), O_RDWR | O_CREAT | O_NOFOLLOW) {}
  ~HeldLock() override { ::flock(file_.number(), LOCK_UN); }

  fs::path path() const { return directory_ / "LOCK"; }
  const UninheritedFile& file() const { return file_; }
  bool holds() const override { return has_name(file_.number(), path()); }

  // Call it once the lock is held.
  void take_directory() {
    keep_cleaners_out();
    user_.emplace(directory_);
    if (is_new_) give_to_store_user(path());
    struct stat found{};
    if (::stat(directory_.c_str(), &found) != 0) return;
    const bool has_store = ::access((directory_ / "FORMAT").c_str(), F_OK) == 0;
    if (!has_store) {
      mode_before_ = found.st_mode & 07777U;
      made_ = missing_entries(directory_);
      if (is_new_) made_.push_back(path());
    }
    close_to_others(found.st_mode);
    if (has_store && is_open_to_others) ::chmod((directory_ / "db").c_str(), 0700);
  }

  void discard_new_store() override {
    std::error_code ignored;
    if (mode_before_ && holds()) {
      for (const fs::path& path : made_) fs::remove_all(path, ignored);
      if (!is_open_to_others) ::chmod(directory_.c_str(), *mode_before_);
    }
  }

 private:
  // systemd-tmpfiles deletes old files below /tmp and /var/tmp, unless a process has a lock on their
  // directory. It holds such a lock itself while it cleans one.
  void keep_cleaners_out() {
    constexpr int kTries = 100;
    const int folder = folder_.emplace(directory_, O_RDONLY | O_DIRECTORY).number();
    for (int tries = 1; ::flock(folder, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK && tries < kTries;
         ++tries)
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }

  // An earlier start has then left the directory open. Its foreign files may have names such as log.
  bool has_private_database() const {
    struct stat database{};
    return ::stat((directory_ / "db").c_str(), &database) == 0 && (database.st_mode & 0777U) == 0700U;
  }

  // Only the owner may change the mode, and a container's volume often belongs to root. A directory with the
  // sticky bit is meant for several users.
  void close_to_others(mode_t mode) {
    if ((mode & 0777U) == 0700U) return;
    const bool is_sticky = (mode & S_ISVTX) != 0;
    if (is_sticky || has_private_database() || has_foreign_entries(directory_)) {
      is_open_to_others = true;
      if (!is_sticky && (mode & (S_IWGRP | S_IWOTH)) != 0)
        privacy = forbidden(cat(directory_.string(), " keeps its mode, because it is not the store's alone"));
    } else if (::chmod(directory_.c_str(), 0700) != 0) {
      is_open_to_others = true;
      privacy = system_failure("setting mode 0700 on", directory_);
    }
  }

  const fs::path directory_;
  const bool is_new_;
  const UninheritedFile file_;
  std::optional<UninheritedFile> folder_;
  std::optional<StoreUser> user_;
  std::optional<mode_t> mode_before_;  // These two are set only if the directory had no store.
  std::vector<fs::path> made_;
};

class SystemFiles final : public Files {
 public:
  bool exists(const Path& path) const override {
    std::error_code error;
    return fs::exists(path, error);
  }

  Result<Path> resolve(const Path& path) const override {
    std::error_code error;
    Path resolved = fs::canonical(path, error);
    if (error) return unavailable(cat("resolving ", path.string(), ": ", error.message()));
    return resolved;
  }

  Result<std::optional<std::string>> read(const Path& path) const override {
    const FileDescriptor file = FileDescriptor::open(path, O_RDONLY);
    if (!file) {
      if (errno == ENOENT) return std::optional<std::string>();
      return system_failure("opening", path);
    }
    std::string contents(kFileBytesMax, '\0');
    const ssize_t size = ::pread(file.number(), contents.data(), contents.size(), 0);
    if (size < 0) return system_failure("reading", path);
    contents.resize(static_cast<size_t>(size));
    return std::optional<std::string>(std::move(contents));
  }

  Status write(const Path& path, std::string_view contents) override {
    const FileDescriptor file = FileDescriptor::open(path, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW);
    if (!file) return system_failure("creating", path);
    give_to_store_user(path);
    if (!write_fully(file.number(), contents)) return system_failure("writing", path);
    return ::fsync(file.number()) == 0 ? Status() : system_failure("syncing", path);
  }

  Status rename(const Path& from, const Path& to) override {
    return ::rename(from.c_str(), to.c_str()) == 0 ? Status() : system_failure("renaming", from);
  }

  Status make_directory(const Path& path) override {
    std::error_code error;
    fs::create_directories(path.parent_path(), error);
    const bool is_made = ::mkdir(path.c_str(), 0700) == 0;
    if (!is_made && errno != EEXIST) return system_failure("creating", path);
    if (is_made && path.filename() == "db") give_to_store_user(path);
    if (!fs::is_directory(path, error)) return unavailable(cat(path.string(), " is not a directory"));
    return {};
  }

  Status sync_directory(const Path& path) override {
    if (ringkv::sync_directory(path)) return {};
    const bool never = is_directory_sync_impossible(errno);
    const Status failure = system_failure("syncing", path);
    return never ? forbidden(failure.message()) : failure;
  }

  // The lock goes with the descriptor, so with the process: a pid left behind by a dead one holds nothing.
  Result<std::unique_ptr<Claim>> claim(const Path& directory) override {
    auto lock = std::make_unique<HeldLock>(directory);
    const Path path = lock->path();
    const UninheritedFile& file = lock->file();
    if (!file) return system_failure("opening", path);
    if (::flock(file.number(), LOCK_EX | LOCK_NB) != 0) {
      if (errno != EWOULDBLOCK) return system_failure("locking", path);
      return forbidden(cat(directory.string(), " is in use by process ", holder_of(path),
                           "; stop it first, or choose another directory. Programs can use one directory "
                           "together if all of them open it with the option `shared`"));
    }
    if (!lock->holds())
      return forbidden(cat("another process has just failed to found a store in ", directory.string()));
    const std::string pid = cat(::getpid(), "\n");
    // The pid only serves the message above, so a full disk must not fail the claim.
    const size_t written = write_fully(file.number(), pid) ? pid.size() : 0;
    if (::ftruncate(file.number(), static_cast<off_t>(written)) != 0 && written != 0)
      return system_failure("writing", path);
    lock->take_directory();
    return std::unique_ptr<Claim>(std::move(lock));
  }

 private:
  std::string holder_of(const Path& lock) const {
    const auto contents = read(lock);
    const std::string line = contents.ok() ? contents->value_or("") : "";
    return line.empty() ? "(starting)" : line.substr(0, line.find('\n'));
  }
};

}  // namespace

Files& system_files() {
  static auto* const files = new SystemFiles;  // The destructor of a global may still open a store.
  return *files;
}

}  // namespace ringkv
