// A table file whose index and filter have many pieces: what a get costs, and damage in each of its parts.
#include <gtest/gtest.h>
#include <rocksdb/perf_context.h>

#include <atomic>
#include <thread>

#include "tests/storage/support/rocksdb_files.h"

namespace ringkv {
namespace {

namespace fs = std::filesystem;

// Reads of one place of table files fail, with the kernel's own EIO in RocksDB's own words: they go to a link
// to /proc/self/mem, where nothing is mapped.
class BadSector final : public rocksdb::FileSystemWrapper {
 public:
  BadSector() : FileSystemWrapper(unsynced_env().GetFileSystem()) {
    fs::create_symlink("/proc/self/mem", directory_.path() / "bad.sst");
    EXPECT_TRUE(target()->NewRandomAccessFile(directory_.path() / "bad.sst", {}, &unreadable_, nullptr).ok());
  }
  const char* Name() const override { return "BadSector"; }

  rocksdb::IOStatus NewRandomAccessFile(const std::string& name, const rocksdb::FileOptions& options,
                                        std::unique_ptr<rocksdb::FSRandomAccessFile>* file,
                                        rocksdb::IODebugContext* context) override {
    const bool is_bad = name.ends_with("bad.sst") || (is_away && name.ends_with("CURRENT"));
    rocksdb::IOStatus status =
        target()->NewRandomAccessFile(is_bad ? "/dev/zero" : name, options, file, context);
    if (status.ok()) *file = std::make_unique<File>(*this, is_bad ? 0 : kPlace, std::move(*file));
    return status;
  }

  std::atomic<int> failures_left = 0;
  std::atomic<bool> is_away = false;  // then CURRENT can't be read either
  std::atomic<int> reads = 0;

 private:
  static constexpr uint64_t kPlace = 20'000;

  struct File final : rocksdb::FSRandomAccessFileOwnerWrapper {
    File(BadSector& disk, uint64_t place, std::unique_ptr<FSRandomAccessFile> file)
        : FSRandomAccessFileOwnerWrapper(std::move(file)), disk(disk), place(place) {}
    rocksdb::IOStatus Read(uint64_t offset, size_t bytes, const rocksdb::IOOptions& options,
                           rocksdb::Slice* result, char* scratch,
                           rocksdb::IODebugContext* context) const override {
      ++disk.reads;
      if (offset > place || offset + bytes <= place || disk.failures_left-- <= 0)
        return target()->Read(offset, bytes, options, result, scratch, context);
      return disk.unreadable_->Read(0, bytes, options, result, scratch, context);
    }
    BadSector& disk;
    const uint64_t place;
  };

  const TempDirectory directory_;
  std::unique_ptr<rocksdb::FSRandomAccessFile> unreadable_;
};

class RocksdbLargeTable : public testing::Test {
 protected:
  static constexpr uint64_t kKeys = 60'000;

  RocksdbLargeTable() {
    const auto opened = open();
    const auto batch = opened->engine->new_batch();
    for (uint64_t i = 0; i < kKeys; ++i) batch->put(Family::kData, numbered_key(i), value_of(i));
    EXPECT_TRUE(opened->engine->write(*batch, false).ok());
    EXPECT_TRUE(opened->engine->reclaim(Family::kData, "a", "z").ok());  // out of level 0
  }

  static std::string value_of(uint64_t number) { return numbered_value(number).substr(0, 20); }
  Result<OpenedEngine> open(OpenMode mode = OpenMode::kPlain) {
    return open_rocksdb_on(*env, {.path = path, .memory_bytes = 32U << 20}, mode);
  }

  // Some key of each block, as the loop and a worker ask for it. The first failure; no answer may be wrong.
  Status read() {
    const auto opened = open();
    for (uint64_t i = 0; opened.ok() && i < kKeys; i += 50) {
      std::string value;
      const int reads = disk->reads;
      Result<Lookup> found = opened->engine->get_cached(Family::kData, numbered_key(i), value);
      EXPECT_EQ(disk->reads, reads) << "the loop has waited for the disk";
      if (found.ok() && *found == Lookup::kWouldBlock)
        found = opened->engine->get_in_passing(Family::kData, numbered_key(i), value);
      if (!found.ok()) return found.status();
      EXPECT_EQ(value, value_of(i)) << "key " << i;
    }
    return opened.status();
  }
  Status walk() {
    const auto opened = open();
    if (!opened.ok()) return opened.status();
    const auto cursor = opened->engine->seek(Family::kData, "", "");
    uint64_t keys = 0;
    for (; cursor->valid(); cursor->next()) ++keys;
    EXPECT_TRUE(keys == kKeys || !cursor->status().ok()) << keys << " keys";
    return cursor->status();
  }

  const TempDirectory directory;
  const fs::path path = directory.path() / "db";
  const std::shared_ptr<BadSector> disk = std::make_shared<BadSector>();
  const std::unique_ptr<rocksdb::Env> env = rocksdb::NewCompositeEnv(disk);
};

TEST_F(RocksdbLargeTable, AGetReadsAFewBlocksWhereNothingIsCached) {
  const auto opened = open();
  std::string value;
  rocksdb::get_perf_context()->Reset();
  ASSERT_EQ(*opened->engine->get(Family::kData, numbered_key(kKeys / 2), value), Lookup::kFound);
  EXPECT_GT(rocksdb::get_perf_context()->block_read_byte, 0U);
  EXPECT_LT(rocksdb::get_perf_context()->block_read_byte, 16U << 10);  // the filter has 75,000
}

TEST_F(RocksdbLargeTable, GetsInPassingLeaveLittleInTheCacheButWhatIsReadOften) {
  const auto opened = open();
  Engine& engine = *opened->engine;
  std::string value;
  const auto cached_after = [&](auto get) {
    for (uint64_t i = 0; i < kKeys; i += 200)
      EXPECT_EQ(*(engine.*get)(Family::kData, numbered_key(i), value), Lookup::kFound);
    return engine.statistics()["block_cache_bytes"];
  };
  for (int i = 0; i < 20; ++i) ASSERT_TRUE(engine.get_in_passing(Family::kData, numbered_key(7), value).ok());
  EXPECT_EQ(*engine.get_cached(Family::kData, numbered_key(7), value), Lookup::kFound);
  const uint64_t in_passing = cached_after(&Engine::get_in_passing);
  EXPECT_LT(in_passing, cached_after(&Engine::get) / 3);
}

TEST_F(RocksdbLargeTable, AFlippedBitInItsFilterOrIndexHidesNoKeyAndIsFound) {
  const TempDirectory whole;
  copy_directory(directory.path(), whole.path());
  const fs::path file = files_in(path, ".sst").at(0);
  for (uint64_t from_end = 100; from_end < 90'000; from_end += from_end / 4) {
    SCOPED_TRACE(from_end);
    copy_directory(whole.path(), directory.path());
    flip_bits(file, fs::file_size(file) - from_end, 4);
    for (const Status& status : {read(), walk()})
      EXPECT_TRUE(status.ok() || status.code() == StatusCode::kCorruption);
    EXPECT_EQ(open(OpenMode::kSetDamagedAside)->lost.size(), 1U);
  }
}

TEST_F(RocksdbLargeTable, WhatIsErasedInMassesGivesItsDiskBack) {
  const auto opened = open();
  Engine& engine = *opened->engine;
  const auto batch = engine.new_batch();
  for (uint64_t i = 0; i < kKeys; ++i) batch->erase(Family::kData, numbered_key(i));
  ASSERT_TRUE(engine.write(*batch, false).ok() && engine.flush().ok());
  while (engine.statistics()["compaction_pending"] > 0 || engine.statistics()["compactions_running"] > 0)
    std::this_thread::yield();
  EXPECT_EQ(engine.statistics()["table_bytes"], 0U);
}

TEST_F(RocksdbLargeTable, ABadSectorIsDamageAndItsFileIsSetAside) {
  disk->failures_left = 1000;
  EXPECT_EQ(read().code(), StatusCode::kCorruption);
  EXPECT_EQ(walk().code(), StatusCode::kCorruption);
  EXPECT_EQ(open(OpenMode::kSetDamagedAside)->lost.size(), 1U);
}

TEST_F(RocksdbLargeTable, AReadThatFailsOnceCostsNoFile) {
  disk->failures_left = 1;
  EXPECT_EQ(read().code(), StatusCode::kUnavailable);
  disk->failures_left = 1;
  EXPECT_TRUE(open(OpenMode::kSetDamagedAside)->lost.empty());
  EXPECT_LE(disk->failures_left, 0);
  EXPECT_TRUE(read().ok());
}

TEST_F(RocksdbLargeTable, ADeviceThatIsAwayCostsNoFile) {
  disk->failures_left = 1000;
  disk->is_away = true;
  EXPECT_EQ(read().code(), StatusCode::kUnavailable);
  EXPECT_TRUE(open(OpenMode::kSetDamagedAside)->lost.empty());
  disk->failures_left = 0;
  EXPECT_TRUE(read().ok());
}

}  // namespace
}  // namespace ringkv
