#include "storage/rocksdb/rocksdb_blob_rewrite.h"

#include <gtest/gtest.h>

#include <functional>

#include "storage/compaction.h"
#include "storage/rocksdb/rocksdb_tuning.h"
#include "storage/rocksdb/rocksdb_versions.h"
#include "tests/storage/support/large_values.h"

namespace ringkv {
namespace {

constexpr uint64_t kValueBytes = uint64_t{64} << 10;
constexpr uint64_t kValueOnDiskBytes = kValueBytes + 400;  // with its header, and what LZ4 adds
constexpr uint64_t kBlobFiles = 6;
constexpr uint64_t kValuesOfFile = 10;

// Each blob file has keys from all over the store.
class RocksdbBlobRewrite : public OnMeteredDisk {
 protected:
  RocksdbBlobRewrite() {
    for (uint64_t file = 0; file < kBlobFiles; ++file) {
      Contents flushed;
      for (uint64_t i = file; i < kBlobFiles * kValuesOfFile; i += kBlobFiles)
        flushed[numbered_key(i)] = large_value(i, kValueBytes);
      put_flushed(*engine_, flushed);
      live_.merge(flushed);
    }
  }

  void erase_keys(uint64_t from, uint64_t to) {
    erase_range(numbered_key(from), numbered_key(to));
    for (uint64_t i = from; i < to; ++i) live_.erase(numbered_key(i));
  }

  // RocksDB may delete a file on one of its threads, and has finished that when it is closed.
  uint64_t values_on_disk() {
    reopen();
    return (bytes_of_blob_files(path_) + kValueOnDiskBytes / 2) / kValueOnDiskBytes;
  }

  bool is_in_a_file(const std::string& value) {
    reopen();
    for (const auto& file : std::filesystem::directory_iterator(path_)) {
      if (read_file(file.path()).find(value.substr(1000, 32)) != std::string::npos) return true;
    }
    return false;
  }

  using Use = std::function<void(rocksdb::DB&, rocksdb::ColumnFamilyHandle*)>;
  void use_rocksdb(const std::function<void(rocksdb::ColumnFamilyOptions&)>& tune, const Use& use) {
    engine_.reset();
    RocksdbTuning tuning = tune_rocksdb(*env_, {.path = path_, .memory_bytes = 32U << 20});
    tune(tuning.families[position_of_family(Family::kData)].options);
    std::vector<rocksdb::ColumnFamilyHandle*> handles;
    std::unique_ptr<rocksdb::DB> database;
    ASSERT_TRUE(
        rocksdb::DB::Open(tuning.database, path_, tuning.families, &handles, OpenedInto(database).argument())
            .ok());
    use(*database, handles[position_of_family(Family::kData)]);
    for (rocksdb::ColumnFamilyHandle* handle : handles) database->DestroyColumnFamilyHandle(handle);
  }

  Contents live_;
};

TEST_F(RocksdbBlobRewrite, ACompactionRemovesASingleOverwrittenValueFromTheFiles) {
  const std::string secret = std::exchange(live_[numbered_key(7)], "tombstone");
  put_all(*engine_, {{numbered_key(7), "tombstone"}});
  ASSERT_TRUE(is_in_a_file(secret));

  const Result<CompactReport> report = compact_store(*engine_);

  ASSERT_TRUE(report.ok()) << report.status().to_string();
  EXPECT_GT(report->bytes_before, report->bytes_after + kValueBytes);
  EXPECT_GT(report->bytes_after, 59 * kValueBytes);
  EXPECT_FALSE(is_in_a_file(secret));
  EXPECT_TRUE(contents_of(*engine_) == live_);
}

TEST_F(RocksdbBlobRewrite, APinKeepsItsValuesUntilItEnds) {
  const Contents pinned = live_;
  auto pin = engine_->pin();
  erase_keys(0, 30);
  ASSERT_TRUE(compact_store(*engine_).ok());
  EXPECT_TRUE(contents_of(*pin) == pinned);
  EXPECT_TRUE(contents_of(*engine_) == live_);

  pin.reset();
  ASSERT_TRUE(compact_store(*engine_).ok());
  EXPECT_EQ(values_on_disk(), 30U);
}

TEST_F(RocksdbBlobRewrite, ARangeRewritesTheBlobFilesOnlyIfATenthIsGarbage) {
  erase_keys(0, 3);
  EXPECT_LT(bytes_read_by([&] { ASSERT_TRUE(engine_->reclaim(Family::kData, "k", numbered_key(3)).ok()); }),
            kValueBytes);
  EXPECT_EQ(engine_->statistics()["blob_garbage_bytes"] / kValueBytes, 3U);
  EXPECT_EQ(values_on_disk(), 60U);

  erase_keys(3, 10);
  ASSERT_TRUE(engine_->reclaim(Family::kData, "k", numbered_key(10)).ok());
  EXPECT_EQ(values_on_disk(), 50U);
  EXPECT_TRUE(contents_of(*engine_) == live_);
}

// Small records fill many table files, so each round takes many steps, and each step adds a blob file.
TEST_F(RocksdbBlobRewrite, ItTakesOnlyTheRoomOfOneRoundAndMovesEachValueOnce) {
  Contents small;
  for (uint64_t i = 0; i < 3000; ++i) small[cat(numbered_key(i % 60), "/", i)] = large_value(i, 100);
  put_flushed(*engine_, small);
  live_.merge(small);
  constexpr uint64_t kRoundBytes = 21 * kValueOnDiskBytes;
  const auto with_small_tables = [](rocksdb::ColumnFamilyOptions& options) {
    options.target_file_size_base = 16 << 10;
    options.max_compaction_bytes = 64 << 10;
  };
  int rounds = 0;
  const uint64_t before = bytes_of_blob_files(path_);
  use_rocksdb(with_small_tables, [&](rocksdb::DB& database, rocksdb::ColumnFamilyHandle* family) {
    rocksdb::CompactRangeOptions options;
    options.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
    BlobRewrite rewrite(database, family);
    ASSERT_TRUE(database.CompactRange(options, family, nullptr, nullptr).ok());
    disk_->measures_peak = true;
    const auto next_round = [&] {
      // The engine would see the files of the last round as used space until they are deleted.
      EXPECT_TRUE(database.PauseBackgroundWork().ok() && database.ContinueBackgroundWork().ok());
      ++rounds;
      return kRoundBytes;
    };
    const uint64_t read = bytes_read_by([&] { ASSERT_TRUE(rewrite.run(options, next_round).ok()); });
    EXPECT_LT(read, before * 3 / 2);
  });

  EXPECT_EQ(rounds, 3);
  EXPECT_GT(disk_->peak_blob_bytes, before);
  EXPECT_LE(disk_->peak_blob_bytes, before + kRoundBytes);
  EXPECT_EQ(values_on_disk(), 60U);
  EXPECT_TRUE(contents_of(*engine_) == live_);
}

TEST_F(RocksdbBlobRewrite, ItEndsWhenTheStoreCloses) {
  use_rocksdb(
      [](rocksdb::ColumnFamilyOptions&) {},
      [](rocksdb::DB& database, rocksdb::ColumnFamilyHandle* family) {
        std::atomic<bool> is_closing = true;
        rocksdb::CompactRangeOptions options;
        options.canceled = &is_closing;
        EXPECT_TRUE(BlobRewrite(database, family).run(options, [] { return kValueBytes; }).IsIncomplete());
      });
}

// Release 0.7.0 opens the database with these options.
TEST_F(RocksdbBlobRewrite, AReleaseWithoutBlobFilesReadsThemAndItsLargeValuesMoveIntoThemLater) {
  const auto without_blobs = [](rocksdb::ColumnFamilyOptions& options) {
    options.enable_blob_files = false;
    options.blob_cache = nullptr;
  };
  use_rocksdb(without_blobs, [&](rocksdb::DB& database, rocksdb::ColumnFamilyHandle* family) {
    ASSERT_TRUE(database.Put({}, family, numbered_key(7), live_[numbered_key(7)] = large_value(100)).ok());
    ASSERT_TRUE(database.Put({}, family, numbered_key(70), live_[numbered_key(70)] = large_value(101)).ok());
    ASSERT_TRUE(database.CompactRange({}, family, nullptr, nullptr).ok());
    for (const auto& [key, value] : live_) {
      std::string found;
      EXPECT_TRUE(database.Get({}, family, key, &found).ok() && found == value) << key;
    }
  });
  EXPECT_EQ(values_on_disk(), 60U);

  ASSERT_TRUE(compact_store(*engine_).ok());
  EXPECT_EQ(values_on_disk(), 61U);
  EXPECT_LT(engine_->statistics()["table_bytes"], kValueBytes);
  EXPECT_TRUE(contents_of(*engine_) == live_);
}

}  // namespace
}  // namespace ringkv
