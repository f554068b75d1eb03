#include "tools/formats/sink.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <optional>
#include <utility>

#include "util/draft_file.h"
#include "util/file_io.h"

namespace ringkv::tools {
namespace {

std::string write_failure(const std::string& path, int error) {
  return path + ": can't be written: " + std::strerror(error);
}

// Writes to a draft, or directly to a device or a pipe.
class FileSink final : public Sink {
 public:
  FileSink(std::string path, std::unique_ptr<DraftFile> draft)
      : path_(std::move(path)), draft_(std::move(draft)) {}
  FileSink(std::string path, FileDescriptor device) : path_(std::move(path)), device_(std::move(device)) {}
  // The reader of a pipe also gets the rows that came before a failure.
  ~FileSink() override {
    if (device_) (void)flush();
  }
  FileSink(const FileSink&) = delete;
  FileSink& operator=(const FileSink&) = delete;

  Status write(std::string_view bytes) override {
    buffer_ += bytes;
    return buffer_.size() < kBufferBytes ? Status() : flush();
  }

  Status finish() override {
    if (Status status = flush(); !status.ok() || device_) return status;
    const std::optional<FileError> error = draft_->commit();
    return error ? failure(error->number) : Status();
  }

 private:
  static constexpr size_t kBufferBytes = size_t{64} << 10;

  Status flush() {
    const bool written = write_fully(device_ ? device_.number() : draft_->descriptor(), buffer_);
    buffer_.clear();
    return written ? Status() : failure(errno);
  }

  Status failure(int error) const {
    return {error == ENOSPC ? StatusCode::kOutOfSpace : StatusCode::kUnavailable,
            write_failure(path_, error)};
  }

  const std::string path_;
  const std::unique_ptr<DraftFile> draft_;
  const FileDescriptor device_;
  std::string buffer_;
};

// The draft is private. It takes over the mode of the user's own file only together with that file's group,
// because the mode would otherwise admit other users than before.
void keep_access_of(const struct stat& replaced, int draft) {
  if (replaced.st_uid != ::geteuid() || ::fchown(draft, replaced.st_uid, replaced.st_gid) != 0) return;
  (void)::fchmod(draft, replaced.st_mode & 0777);
}

}  // namespace

Result<std::unique_ptr<Sink>> replacing_file(const std::string& path) {
  struct stat about{};
  const bool exists = ::stat(path.c_str(), &about) == 0;
  if ((exists && !S_ISREG(about.st_mode)) || path == "/dev/stdout" || path.starts_with("/dev/fd/")) {
    FileDescriptor device = FileDescriptor::open(path, O_WRONLY | O_APPEND);
    if (!device) return invalid_argument(write_failure(path, errno));
    return std::unique_ptr<Sink>(std::make_unique<FileSink>(path, std::move(device)));
  }
  // A symbolic link stays, and the file behind it is replaced.
  std::error_code error;
  const std::string target = exists ? std::filesystem::canonical(path, error).string() : path;
  if (error) return invalid_argument(write_failure(path, error.value()));
  auto draft = std::make_unique<DraftFile>(target);
  if (const std::optional<FileError> failed = draft->create(".partial-XXXXXX"))
    return invalid_argument(write_failure(path, failed->number));
  if (exists) keep_access_of(about, draft->descriptor());
  return std::unique_ptr<Sink>(std::make_unique<FileSink>(target, std::move(draft)));
}

}  // namespace ringkv::tools
