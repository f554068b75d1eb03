#include "storage/rocksdb/rocksdb_bad_sector.h"

#include <cerrno>
#include <cstring>
#include <memory>
#include <optional>
#include <sstream>
#include <string>

#include "base/text.h"

namespace ringkv {
namespace {

constexpr int kTries = 3;
constexpr int kPauseMicros = 20'000;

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
  if (!status.IsIOError() || begin == std::string::npos || !text.ends_with(".sst" + end)) return std::nullopt;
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

}  // namespace ringkv
