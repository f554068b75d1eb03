// Values that RocksDB keeps in blob files, and a disk that counts what they cost.
#pragma once

#include <gtest/gtest.h>
#include <rocksdb/file_system.h>

#include <algorithm>
#include <atomic>
#include <cstring>
#include <filesystem>
#include <map>
#include <memory>
#include <string>

#include "tests/storage/support/rocksdb_files.h"

namespace ringkv {

using Contents = std::map<std::string, std::string>;  // of Family::kData

// No two are alike, and none can be compressed.
inline std::string large_value(uint64_t number, size_t bytes = size_t{64} << 10) {
  SeededRandom random(number);
  std::string value(bytes, '\0');
  for (size_t at = 0; at < bytes; at += sizeof(uint64_t)) {
    const uint64_t word = random.next();
    std::memcpy(value.data() + at, &word, std::min(sizeof word, bytes - at));
  }
  return value;
}

inline void put_all(Engine& engine, const Contents& contents) {
  const auto batch = engine.new_batch();
  for (const auto& [key, value] : contents) batch->put(Family::kData, key, value);
  ASSERT_TRUE(engine.write(*batch, true).ok());
}

inline void put_flushed(Engine& engine, const Contents& contents) {
  put_all(engine, contents);
  ASSERT_TRUE(engine.flush().ok());
}

inline Contents rest_of(Cursor& cursor) {
  Contents contents;
  for (; cursor.valid(); cursor.next()) contents.emplace(cursor.key(), cursor.value());
  EXPECT_TRUE(cursor.status().ok()) << cursor.status().to_string();
  return contents;
}

inline Contents contents_of(Engine& engine) { return rest_of(*engine.seek(Family::kData, "", "")); }

inline uint64_t bytes_of_blob_files(const std::filesystem::path& database) {
  uint64_t bytes = 0;
  for (const auto& file : std::filesystem::directory_iterator(database)) {
    std::error_code is_gone;
    const uint64_t size = file.file_size(is_gone);
    if (!is_gone && file.path().extension() == ".blob") bytes += size;
  }
  return bytes;
}

class MeteredDisk final : public rocksdb::FileSystemWrapper {
 public:
  MeteredDisk() : FileSystemWrapper(unsynced_env().GetFileSystem()) {}
  const char* Name() const override { return "MeteredDisk"; }

  rocksdb::IOStatus NewRandomAccessFile(const std::string& name, const rocksdb::FileOptions& options,
                                        std::unique_ptr<rocksdb::FSRandomAccessFile>* file,
                                        rocksdb::IODebugContext* context) override {
    if (refuses_blob_files && name.ends_with(".blob"))
      return rocksdb::IOStatus::IOError("Too many open files");
    rocksdb::IOStatus status = target()->NewRandomAccessFile(name, options, file, context);
    if (status.ok()) *file = std::make_unique<File>(bytes_read, std::move(*file));
    return status;
  }

  // The files are at their largest just before one is deleted.
  rocksdb::IOStatus DeleteFile(const std::string& name, const rocksdb::IOOptions& options,
                               rocksdb::IODebugContext* context) override {
    if (measures_peak && name.ends_with(".blob"))
      peak_blob_bytes =
          std::max(peak_blob_bytes.load(), bytes_of_blob_files(std::filesystem::path(name).parent_path()));
    return target()->DeleteFile(name, options, context);
  }

  std::atomic<uint64_t> bytes_read = 0;
  std::atomic<bool> refuses_blob_files = false;
  std::atomic<bool> measures_peak = false;
  std::atomic<uint64_t> peak_blob_bytes = 0;

 private:
  struct File final : rocksdb::FSRandomAccessFileOwnerWrapper {
    File(std::atomic<uint64_t>& count, std::unique_ptr<FSRandomAccessFile> file)
        : FSRandomAccessFileOwnerWrapper(std::move(file)), count(count) {}
    rocksdb::IOStatus Read(uint64_t offset, size_t bytes, const rocksdb::IOOptions& options,
                           rocksdb::Slice* result, char* scratch,
                           rocksdb::IODebugContext* context) const override {
      count += bytes;
      return target()->Read(offset, bytes, options, result, scratch, context);
    }
    std::atomic<uint64_t>& count;
  };
};

class OnMeteredDisk : public testing::Test {
 protected:
  OnMeteredDisk() { reopen(); }

  Result<OpenedEngine> try_to_open(OpenMode mode) {
    engine_.reset();
    return open_rocksdb_on(*env_, {.path = path_, .memory_bytes = 32U << 20}, mode);
  }

  // The caches are empty afterwards. Returns what was lost.
  std::vector<OpenedEngine::LostRange> reopen(OpenMode mode = OpenMode::kPlain) {
    Result<OpenedEngine> opened = try_to_open(mode);
    EXPECT_TRUE(opened.ok()) << opened.status().to_string();
    engine_ = std::move(opened->engine);
    return opened->lost;
  }

  template <class Work>
  uint64_t bytes_read_by(Work work) {
    const uint64_t before = disk_->bytes_read;
    work();
    return disk_->bytes_read - before;
  }

  void erase_range(std::string_view lower, std::string_view upper) {
    const auto batch = engine_->new_batch();
    batch->erase_range(Family::kData, lower, upper);
    ASSERT_TRUE(engine_->write(*batch, true).ok());
  }

  const TempDirectory directory_;
  const std::filesystem::path path_ = directory_.path() / "db";
  const std::shared_ptr<MeteredDisk> disk_ = std::make_shared<MeteredDisk>();
  const std::unique_ptr<rocksdb::Env> env_ = rocksdb::NewCompositeEnv(disk_);
  std::unique_ptr<Engine> engine_;
};

}  // namespace ringkv
