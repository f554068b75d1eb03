#include "storage/rocksdb/rocksdb_bad_sector.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <memory>
#include <optional>
#include <sstream>
#include <string>

#include "base/text.h"
#include "storage/rocksdb/rocksdb_tuning.h"

namespace ringkv {
namespace {

constexpr int kTries = 3;
constexpr int kPauseMicros = 20'000;
constexpr size_t kSectorBytes = 4096;

struct Extent {
  std::string file;
  uint64_t offset = 0;
  size_t bytes = 1;
};

// RocksDB keeps no errno. Its words: "While pread offset 0 len 4096: db/000012.sst: Input/output error".
std::optional<Extent> unreadable_by(const rocksdb::Status& status) {
  constexpr std::string_view kBegin = "While pread offset ";
  const std::string end = cat(": ", std::strerror(EIO));
  std::string text = status.ToString();
  const size_t begin = text.find(kBegin);
  if (!status.IsIOError() || begin == std::string::npos || !text.ends_with(end)) return std::nullopt;
  text.resize(text.size() - end.size());
  std::istringstream words(text.substr(begin + kBegin.size()));
  Extent extent;
  std::string between;
  words >> extent.offset >> between >> extent.bytes >> between >> std::ws;
  return std::getline(words, extent.file) ? std::optional(extent) : std::nullopt;
}

// Not from the kernel's cache, as far as that can be asked for.
rocksdb::Status read_from_device(rocksdb::Env& env, const Extent& extent) {
  std::unique_ptr<rocksdb::RandomAccessFile> file;
  rocksdb::Status status = env.NewRandomAccessFile(extent.file, &file, rocksdb::EnvOptions());
  if (status.ok()) status = file->InvalidateCache(0, 0);
  std::string room(extent.bytes, '\0');
  rocksdb::Slice read;
  return status.ok() ? file->Read(extent.offset, extent.bytes, &read, room.data()) : status;
}

}  // namespace

rocksdb::Status judge_io_error(rocksdb::Env& env, const std::filesystem::path& path,
                               const rocksdb::Status& status) {
  const std::optional<Extent> extent = unreadable_by(status);
  if (!extent) return status;
  for (int i = 0; i < kTries; ++i) {
    env.SleepForMicroseconds(kPauseMicros);
    if (!unreadable_by(read_from_device(env, *extent))) return status;
    if (!read_from_device(env, {.file = path / "CURRENT"}).ok()) return status;
  }
  return rocksdb::Status::Corruption("a bad sector", status.getState());
}

Result<std::string> SalvagingReader::next(size_t bytes) {
  rocksdb::Status status = file_ ? rocksdb::Status() : open();
  bytes = std::min(bytes, file_bytes_ - offset_);
  std::string read;
  if (status.ok()) status = append(offset_, bytes, read);
  if (unreadable_by(status)) status = append_by_sector(bytes, read);
  if (!status.ok()) return rocksdb_failure("reading", path_, status);
  offset_ += read.size();
  return read;
}

rocksdb::Status SalvagingReader::open() {
  const rocksdb::Status status = env_.GetFileSize(path_, &file_bytes_);
  return status.ok() ? env_.NewRandomAccessFile(path_, &file_, rocksdb::EnvOptions()) : status;
}

rocksdb::Status SalvagingReader::append(uint64_t offset, size_t bytes, std::string& to) const {
  if (bytes == 0) return {};  // RocksDB takes an empty read for a failure.
  std::string room(bytes, '\0');
  rocksdb::Slice read;
  rocksdb::Status status = file_->Read(offset, bytes, &read, room.data());
  if (status.ok()) to.append(read.data(), read.size());
  return status;
}

// Only the first error is judged, because that takes its time and a file may have thousands of bad sectors.
rocksdb::Status SalvagingReader::append_by_sector(size_t bytes, std::string& to) {
  for (size_t done = 0; done < bytes; done += kSectorBytes) {
    const size_t sector_bytes = std::min(kSectorBytes, bytes - done);
    rocksdb::Status status = append(offset_ + done, sector_bytes, to);
    if (status.ok()) continue;
    if (!unreadable_by(status)) return status;
    if (!first_bad_sector_) {
      if (!judge_io_error(env_, path_.parent_path(), status).IsCorruption()) return status;
      first_bad_sector_ = offset_ + done;
    }
    to.append(sector_bytes, '\0');
  }
  return {};
}

Result<std::string> salvage_file(rocksdb::Env& env, const std::filesystem::path& path) {
  return SalvagingReader(env, path).next(SIZE_MAX);
}

}  // namespace ringkv
