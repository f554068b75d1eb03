#include "runtime/private_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <system_error>
#include <utility>

#include "base/text.h"

namespace ringkv {
namespace {

namespace fs = std::filesystem;

struct OpenFile {
  OpenFile(const fs::path& path, int flags) : descriptor(::open(path.c_str(), flags | O_CLOEXEC, 0600)) {}
  ~OpenFile() {
    if (descriptor >= 0) ::close(descriptor);
  }
  OpenFile(const OpenFile&) = delete;
  OpenFile& operator=(const OpenFile&) = delete;

  const int descriptor;
};

Result<std::string> read_unless_mode_has(const fs::path& path, mode_t refused_bits) {
  const auto unreadable = [&] { return invalid_argument(file_error("read", path).message()); };
  // Without O_NONBLOCK, opening a named pipe would wait for a writer.
  const OpenFile file(path, O_RDONLY | O_NONBLOCK);
  struct stat facts {};
  if (file.descriptor < 0 || ::fstat(file.descriptor, &facts) != 0) return unreadable();
  if (!S_ISREG(facts.st_mode))
    return invalid_argument(cat("can't read ", path.string(), ": it is not a regular file"));
  if ((facts.st_mode & refused_bits) != 0) {
    return invalid_argument(
        cat(path.string(), " holds a secret, but other users can read or change it: run chmod 600 on it"));
  }
  std::string contents;
  std::array<char, 4096> piece{};
  while (contents.size() <= kSmallFileBytesMax) {
    const ssize_t bytes = ::read(file.descriptor, piece.data(), piece.size());
    if (bytes == 0) return contents;
    if (bytes < 0 && errno != EINTR) return unreadable();
    if (bytes > 0) contents.append(piece.data(), static_cast<size_t>(bytes));
  }
  return invalid_argument(cat(path.string(), " is larger than ", human_bytes(kSmallFileBytesMax)));
}

Status sync_directory_of(const fs::path& path) {
  const fs::path parent = path.parent_path() / ".";
  const OpenFile directory(parent, O_RDONLY | O_DIRECTORY);
  if (directory.descriptor >= 0 && ::fsync(directory.descriptor) == 0) return {};
  // Some file systems can't sync a directory.
  return errno == EINVAL || errno == ENOTSUP ? Status() : file_error("sync", parent);
}

fs::path unfinished_name_of(fs::path path) { return path += ".new"; }

Status write_and_sync(const fs::path& path, std::string_view contents) {
  const OpenFile file(path, O_WRONLY | O_CREAT | O_EXCL);
  if (file.descriptor >= 0 && write_fully(file.descriptor, contents) && ::fsync(file.descriptor) == 0)
    return {};
  return file_error("write", path);
}

}  // namespace

Result<std::string> read_small_file(const fs::path& path) { return read_unless_mode_has(path, 0); }

Result<std::string> read_secret_file(const fs::path& path) {
  return read_unless_mode_has(path, S_IROTH | S_IWOTH);
}

bool may_exist(const fs::path& path) {
  struct stat facts {};
  return ::lstat(path.c_str(), &facts) == 0 || (errno != ENOENT && errno != ENOTDIR);
}

Status write_private_file(const fs::path& path, std::string_view contents) {
  if (const Result<std::string> old = read_secret_file(path); old.ok() && *old == contents)
    return sync_directory_of(path);
  if (const fs::path directory = path.parent_path(); !directory.empty() && !may_exist(directory)) {
    if (::mkdir(directory.c_str(), 0700) != 0) return file_error("create", directory);
    if (Status status = sync_directory_of(directory); !status.ok()) return status;
  }
  const fs::path unfinished = unfinished_name_of(path);
  ::unlink(unfinished.c_str());
  Status status = write_and_sync(unfinished, contents);
  if (status.ok() && std::rename(unfinished.c_str(), path.c_str()) != 0) status = file_error("replace", path);
  if (status.ok()) return sync_directory_of(path);
  ::unlink(unfinished.c_str());
  return status;
}

Status remove_private_file(const fs::path& path) {
  ::unlink(unfinished_name_of(path).c_str());
  if (!may_exist(path)) return {};
  return ::unlink(path.c_str()) == 0 ? sync_directory_of(path) : file_error("remove", path);
}

Status file_error(std::string_view verb, const fs::path& path) {
  const int error = errno;
  std::string message = cat("can't ", verb, " ", path.string(), ": ", std::system_category().message(error));
  if (error == ENOSPC || error == EDQUOT) return out_of_space(std::move(message));
  return unavailable(std::move(message));
}

bool write_fully(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(descriptor, bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR) return false;
    if (written > 0) bytes.remove_prefix(static_cast<size_t>(written));
  }
  return true;
}

}  // namespace ringkv
