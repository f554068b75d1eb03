#include "backup/format/file.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <optional>
#include <system_error>

#include "base/text.h"
#include "util/draft_file.h"

namespace ringkv::backup {

Status file_error(std::string_view verb, const std::string& path, int error) {
  std::string message = cat("can't ", verb, " ", path, ": ", std::generic_category().message(error));
  if (error == ENOSPC || error == EDQUOT || error == EFBIG) return out_of_space(std::move(message));
  if (error == EACCES || error == EPERM || error == EROFS) return forbidden(std::move(message));
  return unavailable(std::move(message));
}

Result<File> File::open(const std::string& path) {
  // Without O_NONBLOCK, opening a named pipe would wait for a writer.
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (descriptor < 0)
    return errno == ENOENT || errno == ENOTDIR ? corruption("it is missing")
                                               : file_error("open", path, errno);
  File file(descriptor, path);
  struct stat about{};
  if (::fstat(descriptor, &about) != 0) return file_error("open", path, errno);
  if (!S_ISREG(about.st_mode)) return corruption("it isn't a regular file");
  return file;
}

Result<File> File::create(const std::string& path) {
  if (::unlink(path.c_str()) != 0 && errno != ENOENT) return file_error("replace", path, errno);
  const int descriptor = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (descriptor < 0) return file_error("create", path, errno);
  return File(descriptor, path);
}

Result<File> File::create_temporary() {
  const char* folder = ::secure_getenv("TMPDIR");
  std::string path = cat(folder != nullptr && *folder != '\0' ? folder : "/tmp", "/ringkv-XXXXXX");
  const int descriptor = ::mkostemp(path.data(), O_CLOEXEC);
  if (descriptor < 0) {
    const Status failure = file_error("create", path, errno);
    return unavailable(cat(failure.message(), "; set TMPDIR to a writable directory"));
  }
  ::unlink(path.c_str());
  return File(descriptor, path);
}

Result<size_t> File::read(char* buffer, size_t bytes_max) {
  while (true) {
    const ssize_t bytes = ::read(descriptor(), buffer, bytes_max);
    if (bytes >= 0) return static_cast<size_t>(bytes);
    if (errno == EIO) return corruption("the disk can't read it");
    if (errno != EINTR) return file_error("read", path_, errno);
  }
}

Status File::read_at(off_t position, char* buffer, size_t bytes) {
  const ssize_t found = ::pread(descriptor(), buffer, bytes, position);
  if (found == static_cast<ssize_t>(bytes)) return {};
  return file_error("read", path_, found < 0 ? errno : EIO);
}

Status File::write(std::string_view bytes) {
  return write_fully(descriptor(), bytes) ? Status() : file_error("write", path_, errno);
}

Status File::sync() { return ::fsync(descriptor()) == 0 ? Status() : file_error("sync", path_, errno); }

Result<std::string> read_file(const std::string& path, size_t bytes_max) {
  Result<File> file = File::open(path);
  if (!file.ok()) return file.status();
  std::string text;
  std::array<char, 16'384> buffer{};
  while (text.size() <= bytes_max) {
    const Result<size_t> bytes = file->read(buffer.data(), buffer.size());
    if (!bytes.ok()) return bytes.status();
    if (*bytes == 0) return text;
    text.append(buffer.data(), *bytes);
  }
  return corruption(cat("it is larger than ", human_bytes(bytes_max)));
}

Status replace_file(const std::string& path, std::string_view bytes) {
  const std::optional<FileError> error = write_through_draft(path, ".tmp", bytes, {.sync_directory = false});
  return error ? file_error(error->verb, error->path, error->number) : Status();
}

Status sync_folder(const std::string& path) {
  return sync_directory(path) ? Status() : file_error("sync", path, errno);
}

}  // namespace ringkv::backup
