#include "runtime/private_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <optional>
#include <system_error>
#include <utility>

#include "base/text.h"
#include "util/draft_file.h"
#include "util/file_io.h"
#include "util/store_user.h"

namespace ringkv {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kUnfinishedSuffix = ".new";

Status status_of(const FileError& error) {
  std::string message =
      cat("can't ", error.verb, " ", error.path, ": ", std::system_category().message(error.number));
  if (error.number == ENOSPC || error.number == EDQUOT) return out_of_space(std::move(message));
  return unavailable(std::move(message));
}

Result<std::string> read_unless_mode_has(const fs::path& path, mode_t refused_bits) {
  const auto unreadable = [&] { return invalid_argument(file_error("read", path).message()); };
  // Without O_NONBLOCK, opening a named pipe would wait for a writer.
  const FileDescriptor file = FileDescriptor::open(path, O_RDONLY | O_NONBLOCK);
  struct stat facts{};
  if (!file || ::fstat(file.number(), &facts) != 0) return unreadable();
  if (!S_ISREG(facts.st_mode))
    return invalid_argument(cat("can't read ", path.string(), ": it is not a regular file"));
  if ((facts.st_mode & refused_bits) != 0) {
    return invalid_argument(
        cat(path.string(),
            " holds a secret, but other users can read or change it: run chmod 600 on it, "
            "or chmod 640 if the node reads it through its group"));
  }
  std::string contents;
  std::array<char, 4096> piece{};
  while (contents.size() <= kSmallFileBytesMax) {
    const ssize_t bytes = ::read(file.number(), piece.data(), piece.size());
    if (bytes == 0) return contents;
    if (bytes < 0 && errno != EINTR) return unreadable();
    if (bytes > 0) contents.append(piece.data(), static_cast<size_t>(bytes));
  }
  return invalid_argument(cat(path.string(), " is larger than ", human_bytes(kSmallFileBytesMax)));
}

Status sync_name(const fs::path& path) {
  const fs::path directory = directory_of(path);
  // Only a file system that has no such sync is excused. A key must not be lost for want of a permission.
  if (sync_directory(directory) || errno == EINVAL || errno == ENOTSUP) return {};
  return file_error("sync", directory);
}

}  // namespace

Result<std::string> read_small_file(const fs::path& path) { return read_unless_mode_has(path, 0); }

Result<std::string> read_secret_file(const fs::path& path) {
  return read_unless_mode_has(path, S_IROTH | S_IWOTH);
}

bool may_exist(const fs::path& path) {
  struct stat facts{};
  return ::lstat(path.c_str(), &facts) == 0 || (errno != ENOENT && errno != ENOTDIR);
}

Status write_private_file(const fs::path& path, std::string_view contents) {
  if (const Result<std::string> old = read_secret_file(path); old.ok() && *old == contents)
    return sync_name(path);
  if (const fs::path directory = path.parent_path(); !directory.empty() && !may_exist(directory)) {
    if (::mkdir(directory.c_str(), 0700) != 0) return file_error("create", directory);
    give_to_store_user(directory);
    if (Status status = sync_name(directory); !status.ok()) return status;
  }
  const std::optional<FileError> error =
      write_through_draft(path, kUnfinishedSuffix, contents, {.sync_directory = false});
  if (error) return status_of(*error);
  give_to_store_user(path);
  return sync_name(path);
}

Status remove_private_file(const fs::path& path) {
  ::unlink(cat(path.string(), kUnfinishedSuffix).c_str());
  if (!may_exist(path)) return {};
  return ::unlink(path.c_str()) == 0 ? sync_name(path) : file_error("remove", path);
}

Status file_error(std::string_view verb, const fs::path& path) {
  const int error = errno;
  return status_of({verb, path.string(), error});
}

}  // namespace ringkv
