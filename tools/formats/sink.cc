#include "tools/formats/sink.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <utility>

namespace ringkv::tools {
namespace {

std::string write_failure(const std::string& path) {
  const std::string cause = std::strerror(errno);
  return path + ": can't be written: " + cause;
}

class FileSink final : public Sink {
 public:
  // `draft` is empty if `file` is `path` itself.
  FileSink(std::FILE* file, std::string path, std::string draft)
      : file_(file), path_(std::move(path)), draft_(std::move(draft)) {}
  ~FileSink() override {
    (void)std::fclose(file_);
    if (!draft_.empty()) ::unlink(draft_.c_str());
  }
  FileSink(const FileSink&) = delete;
  FileSink& operator=(const FileSink&) = delete;

  Status write(std::string_view bytes) override {
    return std::fwrite(bytes.data(), 1, bytes.size(), file_) == bytes.size() ? Status() : failure();
  }

  Status finish() override {
    if (std::fflush(file_) != 0) return failure();
    if (draft_.empty()) return {};
    if (::fsync(::fileno(file_)) != 0 || std::rename(draft_.c_str(), path_.c_str()) != 0) return failure();
    draft_.clear();
    return {};
  }

 private:
  Status failure() const {
    const StatusCode code = errno == ENOSPC ? StatusCode::kOutOfSpace : StatusCode::kUnavailable;
    return {code, write_failure(path_)};
  }

  std::FILE* const file_;
  const std::string path_;
  std::string draft_;
};

mode_t mode_of_new_files() {
  const mode_t mask = ::umask(0);
  ::umask(mask);
  return 0666 & ~mask;
}

}  // namespace

Result<std::unique_ptr<Sink>> replacing_file(const std::string& path) {
  struct stat about {};
  const bool exists = ::stat(path.c_str(), &about) == 0;
  if ((exists && !S_ISREG(about.st_mode)) || path == "/dev/stdout" || path.starts_with("/dev/fd/")) {
    std::FILE* file = std::fopen(path.c_str(), "ae");
    if (file == nullptr) return invalid_argument(write_failure(path));
    return std::unique_ptr<Sink>(std::make_unique<FileSink>(file, path, ""));
  }
  // A symbolic link stays, and the file behind it is replaced.
  std::error_code error;
  const std::string target = exists ? std::filesystem::canonical(path, error).string() : path;
  if (error) return invalid_argument(path + ": can't be written: " + error.message());
  std::string draft = target + ".partial-XXXXXX";
  const int descriptor = ::mkostemp(draft.data(), O_CLOEXEC);
  if (descriptor < 0) return invalid_argument(write_failure(path));
  (void)::fchmod(descriptor, exists ? about.st_mode & 0777 : mode_of_new_files());
  std::FILE* file = ::fdopen(descriptor, "w");
  if (file != nullptr) return std::unique_ptr<Sink>(std::make_unique<FileSink>(file, target, draft));
  const Status status = invalid_argument(write_failure(path));
  ::close(descriptor);
  ::unlink(draft.c_str());
  return status;
}

}  // namespace ringkv::tools
