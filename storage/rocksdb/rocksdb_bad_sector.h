// With EIO a disk tells of a sector that it has lost, and btrfs and ZFS of a flipped bit; but so does a
// device that is away for a while of the best of files. Only the first is damage.
#pragma once

#include <rocksdb/env.h>

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "ringkv/status.h"

namespace ringkv {

// Corruption, where `status` is EIO from reading a file of the database at `path`, and that place fails
// again and again while the device reads another file; else `status`. Blocks, after such an error alone.
rocksdb::Status judge_io_error(rocksdb::Env& env, const std::filesystem::path& path,
                               const rocksdb::Status& status);

// Reads a file of a database and returns zeros for its bad sectors. Any other error fails the read. Blocks.
class SalvagingReader {
 public:
  // `env` outlives the reader.
  SalvagingReader(rocksdb::Env& env, std::filesystem::path path) : env_(env), path_(std::move(path)) {}

  // Returns the next bytes of the file: fewer than asked for only at its end.
  Result<std::string> next(size_t bytes);

  // The offset of the first bad sector among the bytes read so far.
  std::optional<uint64_t> first_bad_sector() const { return first_bad_sector_; }

 private:
  rocksdb::Status open();
  rocksdb::Status append(uint64_t offset, size_t bytes, std::string& to) const;
  rocksdb::Status append_by_sector(size_t bytes, std::string& to);

  rocksdb::Env& env_;
  const std::filesystem::path path_;
  std::unique_ptr<rocksdb::RandomAccessFile> file_;
  uint64_t file_bytes_ = 0;
  uint64_t offset_ = 0;
  std::optional<uint64_t> first_bad_sector_;
};

// Returns all of a file, as SalvagingReader reads it.
Result<std::string> salvage_file(rocksdb::Env& env, const std::filesystem::path& path);

}  // namespace ringkv
