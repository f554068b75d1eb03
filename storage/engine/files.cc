#include "storage/engine/files.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "base/environment/forks.h"
#include "base/text.h"
#include "util/file_io.h"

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
  explicit HeldLock(const fs::path& path) : path_(path), file_(path, O_RDWR | O_CREAT) {}
  ~HeldLock() override { ::flock(file_.number(), LOCK_UN); }

  const UninheritedFile& file() const { return file_; }
  bool holds() const override { return has_name(file_.number(), path_); }

 private:
  const fs::path path_;
  const UninheritedFile file_;
};

// Only the owner may change the mode, and a container's volume often belongs to root.
Status close_to_others(const fs::path& directory) {
  struct stat found {};
  if (::stat(directory.c_str(), &found) == 0 && (found.st_mode & 0777U) == 0700U) return {};
  return ::chmod(directory.c_str(), 0700) == 0 ? Status() : system_failure("setting mode 0700 on", directory);
}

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
    const FileDescriptor file = FileDescriptor::open(path, O_WRONLY | O_CREAT | O_TRUNC);
    if (!file) return system_failure("creating", path);
    if (!write_fully(file.number(), contents)) return system_failure("writing", path);
    return ::fsync(file.number()) == 0 ? Status() : system_failure("syncing", path);
  }

  Status rename(const Path& from, const Path& to) override {
    return ::rename(from.c_str(), to.c_str()) == 0 ? Status() : system_failure("renaming", from);
  }

  Status make_directory(const Path& path) override {
    std::error_code error;
    fs::create_directories(path.parent_path(), error);
    if (::mkdir(path.c_str(), 0700) != 0 && errno != EEXIST) return system_failure("creating", path);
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
    const Path path = directory / "LOCK";
    auto lock = std::make_unique<HeldLock>(path);
    const UninheritedFile& file = lock->file();
    if (!file) return system_failure("opening", path);
    if (::flock(file.number(), LOCK_EX | LOCK_NB) != 0) {
      if (errno != EWOULDBLOCK) return system_failure("locking", path);
      return forbidden(cat(directory.string(), " is in use by process ", holder_of(path),
                           "; stop it first, or choose another directory. Programs can use one directory "
                           "together if all of them open it with the option `shared`"));
    }
    const std::string pid = cat(::getpid(), "\n");
    // The pid only serves the message above, so a full disk must not fail the claim.
    const size_t written = write_fully(file.number(), pid) ? pid.size() : 0;
    if (::ftruncate(file.number(), static_cast<off_t>(written)) != 0 && written != 0)
      return system_failure("writing", path);
    lock->privacy = close_to_others(directory);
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
