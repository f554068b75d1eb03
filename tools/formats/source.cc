#include "tools/formats/source.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "tools/common/standard_descriptors.h"

namespace ringkv::tools {

Status MemorySource::read(std::string& out) {
  const std::string_view chunk = rest_.substr(0, chunk_bytes_);
  out += chunk;
  rest_.remove_prefix(chunk.size());
  return {};
}

Result<std::unique_ptr<FileSource>> FileSource::open(const std::string& path) {
  if (path == "-") {
    if (Status status = check_standard_input(); !status.ok()) return status;
    return std::make_unique<FileSource>(STDIN_FILENO);
  }
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return invalid_argument(path + ": can't be opened: " + std::strerror(errno));
  return std::make_unique<FileSource>(descriptor);
}

FileSource::~FileSource() {
  if (descriptor_ != STDIN_FILENO) ::close(descriptor_);
}

bool FileSource::is_quiet() const {
  constexpr int kQuietAfterMs = 50;
  pollfd input{.fd = descriptor_, .events = POLLIN, .revents = 0};
  return ::poll(&input, 1, kQuietAfterMs) <= 0;
}

Status FileSource::read(std::string& out) {
  if (when_quiet_ && is_quiet()) {
    if (Status status = when_quiet_(); !status.ok()) return status;
  }
  const size_t kept = out.size();
  out.resize(kept + kChunkBytes);
  ssize_t count = -1;
  do {
    count = ::read(descriptor_, out.data() + kept, kChunkBytes);
  } while (count < 0 && errno == EINTR);
  if (count < 0) {
    out.resize(kept);
    return invalid_argument(std::string("reading failed: ") + std::strerror(errno));
  }
  out.resize(kept + static_cast<size_t>(count));
  bytes_read_ += static_cast<uint64_t>(count);
  return {};
}

uint64_t FileSource::size() const {
  struct stat about{};
  if (::fstat(descriptor_, &about) != 0 || !S_ISREG(about.st_mode)) return 0;
  return static_cast<uint64_t>(about.st_size);
}

bool FileSource::is_same_file(const std::string& path) const {
  struct stat own{};
  struct stat other{};
  return ::fstat(descriptor_, &own) == 0 && ::stat(path.c_str(), &other) == 0 && S_ISREG(own.st_mode) &&
         own.st_dev == other.st_dev && own.st_ino == other.st_ino;
}

}  // namespace ringkv::tools
