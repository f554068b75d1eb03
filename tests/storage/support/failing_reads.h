// A file system on which chosen sectors can't be read.
#pragma once

#include <rocksdb/file_system.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <memory>
#include <string>
#include <utility>

#include "base/text.h"
#include "tests/storage/support/rocksdb_files.h"

namespace ringkv {

// As on a real disk, a bad sector belongs to the file and not to its name. Errors are worded as RocksDB's
// are.
class FailingReads final : public rocksdb::FileSystemWrapper {
 public:
  FailingReads() : FileSystemWrapper(unsynced_env().GetFileSystem()) {}
  const char* Name() const override { return "FailingReads"; }

  // Call this while no database is open. The link keeps the inode's number from being used again.
  void break_bytes(const std::filesystem::path& file, uint64_t from, uint64_t to) {
    std::filesystem::remove(link_);
    std::filesystem::create_hard_link(file, link_);
    broken_ = {from, to};
  }

  rocksdb::IOStatus NewRandomAccessFile(const std::string& name, const rocksdb::FileOptions& options,
                                        std::unique_ptr<rocksdb::FSRandomAccessFile>* file,
                                        rocksdb::IODebugContext* context) override {
    rocksdb::IOStatus status = target()->NewRandomAccessFile(name, options, file, context);
    if (status.ok()) *file = std::make_unique<RandomFile>(std::move(*file), name, broken_in(name));
    return status;
  }
  rocksdb::IOStatus NewSequentialFile(const std::string& name, const rocksdb::FileOptions& options,
                                      std::unique_ptr<rocksdb::FSSequentialFile>* file,
                                      rocksdb::IODebugContext* context) override {
    rocksdb::IOStatus status = target()->NewSequentialFile(name, options, file, context);
    if (status.ok()) *file = std::make_unique<SequentialFile>(std::move(*file), name, broken_in(name));
    return status;
  }
  rocksdb::IOStatus LinkFile(const std::string& from, const std::string& to,
                             const rocksdb::IOOptions& options, rocksdb::IODebugContext* context) override {
    return has_links ? target()->LinkFile(from, to, options, context) : rocksdb::IOStatus::NotSupported();
  }

  bool has_links = true;
  bool is_away = false;  // Then CURRENT can't be read from the device either.

 private:
  struct Range {
    uint64_t from = 0;
    uint64_t to = 0;
    bool overlaps(uint64_t offset, size_t bytes) const { return offset < to && offset + bytes > from; }
  };

  struct RandomFile final : rocksdb::FSRandomAccessFileOwnerWrapper {
    RandomFile(std::unique_ptr<FSRandomAccessFile> file, std::string name, Range broken)
        : FSRandomAccessFileOwnerWrapper(std::move(file)), name(std::move(name)), broken(broken) {}
    rocksdb::IOStatus Read(uint64_t offset, size_t bytes, const rocksdb::IOOptions& options,
                           rocksdb::Slice* result, char* scratch,
                           rocksdb::IODebugContext* context) const override {
      if (!broken.overlaps(offset, bytes))
        return target()->Read(offset, bytes, options, result, scratch, context);
      return rocksdb::IOStatus::IOError(cat("While pread offset ", offset, " len ", bytes, ": ", name),
                                        std::strerror(EIO));
    }
    const std::string name;
    const Range broken;
  };

  struct SequentialFile final : rocksdb::FSSequentialFileOwnerWrapper {
    SequentialFile(std::unique_ptr<FSSequentialFile> file, std::string name, Range broken)
        : FSSequentialFileOwnerWrapper(std::move(file)), name(std::move(name)), broken(broken) {}
    rocksdb::IOStatus Read(size_t bytes, const rocksdb::IOOptions& options, rocksdb::Slice* result,
                           char* scratch, rocksdb::IODebugContext* context) override {
      rocksdb::IOStatus status = target()->Read(bytes, options, result, scratch, context);
      offset += result->size();
      if (name.ends_with("CURRENT") || !broken.overlaps(offset - result->size(), result->size()))
        return status;
      return rocksdb::IOStatus::IOError(cat("While reading file sequentially: ", name), std::strerror(EIO));
    }
    const std::string name;
    const Range broken;
    uint64_t offset = 0;
  };

  Range broken_in(const std::string& name) const {
    if (is_away && name.ends_with("CURRENT")) return {0, 1};
    std::error_code error;
    return std::filesystem::equivalent(name, link_, error) ? broken_ : Range();
  }

  const TempDirectory directory_;
  const std::filesystem::path link_ = directory_.path() / "broken";
  Range broken_;
};

}  // namespace ringkv
