#include "util/file_io.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

namespace ringkv {

FileDescriptor FileDescriptor::open(const std::string& path, int flags) {
  return FileDescriptor(::open(path.c_str(), flags | O_CLOEXEC, 0600));
}

FileDescriptor::~FileDescriptor() {
  if (number_ < 0) return;
  const int error = errno;
  ::close(number_);
  errno = error;
}

bool write_fully(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(descriptor, bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR) return false;
    if (written > 0) bytes.remove_prefix(static_cast<size_t>(written));
  }
  return true;
}

bool sync_directory(const std::string& path) {
  const FileDescriptor directory = FileDescriptor::open(path, O_RDONLY | O_DIRECTORY);
  return directory && ::fsync(directory.number()) == 0;
}

bool is_directory_sync_impossible(int error) {
  return error == EACCES || error == EPERM || error == EINVAL || error == EROFS || error == ENOTSUP ||
         error == ENOSYS || error == EBADF;
}

bool sync_directory_of(const std::string& path) {
  return sync_directory(directory_of(path)) || is_directory_sync_impossible(errno);
}

bool has_name(int descriptor, const std::string& path) {
  struct stat open{};
  struct stat named{};
  return ::fstat(descriptor, &open) == 0 && ::stat(path.c_str(), &named) == 0 &&
         open.st_dev == named.st_dev && open.st_ino == named.st_ino;
}

std::string directory_of(const std::string& path) {
  const std::filesystem::path file(path);
  return file.has_parent_path() ? file.parent_path().string() : ".";
}

}  // namespace ringkv
