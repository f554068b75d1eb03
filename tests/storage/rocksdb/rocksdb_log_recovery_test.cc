// Databases whose logs or tables have bad sectors, are gone, or were written with other options.
#include "storage/rocksdb/rocksdb_log_recovery.h"

#include <gtest/gtest.h>

#include <functional>

#include "base/bytes.h"
#include "base/crc32c.h"
#include "storage/engine/lost_ranges.h"
#include "storage/rocksdb/rocksdb_versions.h"
#include "tests/storage/support/failing_reads.h"
#include "tests/storage/support/rocksdb_files.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

namespace fs = std::filesystem;

class RocksdbLogRecovery : public testing::Test {
 protected:
  static constexpr uint64_t kFlushed = 100;
  static constexpr uint64_t kAll = 400;
  static constexpr uint64_t kSector = 4096;

  // What kill -9 leaves: the first keys are in table files, and the rest are synced in the log.
  RocksdbLogRecovery() {
    put_numbered(*open_small_rocksdb(running_)->engine, 0, kFlushed);
    const auto opened = open_small_rocksdb(running_);  // Opening flushes the log.
    for (uint64_t key = kFlushed; key < kAll; ++key) put_numbered(*opened->engine, key, key + 1);
    copy_directory(running_, path_);
    log_ = files_in(path_, ".log").back();
    original_ = read_file(log_);
  }

  struct Found {
    uint64_t keys = 0;
    std::string damage;
    bool lost_synced_writes = false;
  };
  Result<OpenedEngine> open(OpenMode mode = OpenMode::kPlain) {
    return open_rocksdb_on(*env_, {.path = path_, .memory_bytes = 32U << 20, .may_create = false}, mode);
  }
  Found recover() {
    const Result<OpenedEngine> opened = open();
    EXPECT_TRUE(opened.ok()) << opened.status().to_string();
    if (!opened.ok()) return {};
    std::string value;
    const bool lost = *opened->engine->get(Family::kMeta, kLostLogKey, value) == Lookup::kFound;
    return {numbered_prefix(*opened->engine), opened->log_damage, lost};
  }

  // Adds the log that follows, as if the process had died while it flushed the first.
  fs::path add_next_log() {
    const auto opened = open_small_rocksdb(running_);
    for (uint64_t key = kAll; key < kAll + 10; ++key) put_numbered(*opened->engine, key, key + 1);
    write_file(path_ / "000099.log", read_file(files_in(running_, ".log").back()));
    return path_ / "000099.log";
  }

  // Writes 300 more keys as another program with other options would, and leaves them in the log.
  void write_with(const std::function<void(rocksdb::DBOptions&)>& change) {
    RocksdbTuning tuning = tune_rocksdb(unsynced_env(), {.path = path_});
    tuning.database.wal_recovery_mode = rocksdb::WALRecoveryMode::kSkipAnyCorruptedRecords;
    change(tuning.database);
    std::vector<rocksdb::ColumnFamilyHandle*> handles;
    std::unique_ptr<rocksdb::DB> database;
    ASSERT_TRUE(
        rocksdb::DB::Open(tuning.database, path_, tuning.families, &handles, OpenedInto(database).argument())
            .ok());
    for (uint64_t key = kAll; key < kAll + 300; ++key)
      EXPECT_TRUE(database->Put({}, handles[1], numbered_key(key), numbered_value(key)).ok());
    for (rocksdb::ColumnFamilyHandle* handle : handles) database->DestroyColumnFamilyHandle(handle);
  }

  const TempDirectory directory_;
  const fs::path running_ = directory_.path() / "running";
  const fs::path path_ = directory_.path() / "db";
  const fs::path damaged_ = directory_.path() / "damaged";
  const std::shared_ptr<FailingReads> disk_ = std::make_shared<FailingReads>();
  const std::unique_ptr<rocksdb::Env> env_ = rocksdb::NewCompositeEnv(disk_);
  fs::path log_;
  std::string original_;
};

TEST_F(RocksdbLogRecovery, IntactLogsLoseNothingAndAreNotKept) {
  add_next_log();
  const Found found = recover();
  EXPECT_EQ(found.keys, kAll + 10);
  EXPECT_EQ(found.damage, "");
  EXPECT_FALSE(fs::exists(damaged_));
}

TEST_F(RocksdbLogRecovery, KeepsTheDamagedLogAndLaterOnesAsTheyWereFound) {
  const fs::path next = add_next_log();
  const std::string next_as_found = read_file(next);
  flip_bits(log_, 600, 1);
  const std::string as_found = read_file(log_);

  const Found found = recover();

  EXPECT_LT(found.keys, kFlushed + 10);
  EXPECT_TRUE(found.lost_synced_writes);
  EXPECT_NE(found.damage.find(damaged_.string()), std::string::npos) << found.damage;
  EXPECT_EQ(read_file(damaged_ / log_.filename()), as_found);
  EXPECT_EQ(read_file(damaged_ / next.filename()), next_as_found);
}

TEST_F(RocksdbLogRecovery, NeverOverwritesAnEarlierOriginal) {
  fs::create_directory(damaged_);
  write_file(damaged_ / log_.filename(), "from before a restore");
  flip_bits(log_, 600, 1);
  const std::string as_found = read_file(log_);

  recover();

  EXPECT_EQ(read_file(damaged_ / log_.filename()), "from before a restore");
  EXPECT_EQ(read_file(damaged_ / (log_.filename().string() + ".1")), as_found);
}

TEST_F(RocksdbLogRecovery, AStartThatIsKilledAfterCuttingTheLogForgetsNothing) {
  flip_bits(log_, 600, 1);
  const std::string as_found = read_file(log_);
  const RocksdbOptions options{.path = path_};
  ASSERT_TRUE(
      LogRecovery(*env_, options, tune_rocksdb(*env_, options), LostLog(*env_, path_)).prepare().ok());

  const Found found = recover();

  EXPECT_TRUE(found.lost_synced_writes);
  EXPECT_NE(found.damage.find(cat(" of ", as_found.size(), ";")), std::string::npos) << found.damage;
  EXPECT_EQ(read_file(damaged_ / log_.filename()), as_found);
  EXPECT_EQ(std::distance(fs::directory_iterator(damaged_), {}), 1);
}

TEST_F(RocksdbLogRecovery, OpensUpToABadSectorOfTheLog) {
  disk_->break_bytes(log_, 10 * kSector, 11 * kSector);

  const Found found = recover();

  EXPECT_GT(found.keys, kFlushed + 100);
  EXPECT_LT(found.keys, kAll - 100);
  EXPECT_TRUE(found.lost_synced_writes);
  EXPECT_NE(found.damage.find("bad sector at byte 40960"), std::string::npos) << found.damage;
  EXPECT_EQ(read_file(damaged_ / log_.filename()), original_);
  EXPECT_EQ(recover().damage, "");
}

// No sync mark is left that would show the loss.
TEST_F(RocksdbLogRecovery, AnUnreadableEndOfTheLogCountsAsLostSyncedWrites) {
  disk_->break_bytes(log_, (original_.size() - 2000) / kSector * kSector, original_.size());
  EXPECT_TRUE(recover().lost_synced_writes);
}

TEST_F(RocksdbLogRecovery, WithoutHardLinksItCopiesWhatCanBeRead) {
  disk_->has_links = false;
  disk_->break_bytes(log_, 0, kSector);

  EXPECT_EQ(recover().keys, kFlushed);

  EXPECT_EQ(read_file(damaged_ / log_.filename()), std::string(kSector, '\0') + original_.substr(kSector));
}

TEST_F(RocksdbLogRecovery, ADeviceThatIsAwayCostsNoLog) {
  disk_->break_bytes(log_, 0, kSector);
  disk_->is_away = true;
  EXPECT_EQ(open().status().code(), StatusCode::kUnavailable);

  disk_->break_bytes(log_, 0, 0);
  disk_->is_away = false;
  EXPECT_EQ(recover().keys, kAll);
  EXPECT_FALSE(fs::exists(damaged_));
}

TEST_F(RocksdbLogRecovery, ABadSectorInAnObsoleteLogCostsNothing) {
  write_file(path_ / "000001.log", original_);
  disk_->break_bytes(path_ / "000001.log", 0, kSector);

  const Found found = recover();

  EXPECT_EQ(found.keys, kAll);
  EXPECT_FALSE(found.lost_synced_writes);
}

TEST_F(RocksdbLogRecovery, ABadSectorInTheManifestIsCorruptionWithAdvice) {
  const std::string current = read_file(path_ / "CURRENT");
  disk_->break_bytes(path_ / current.substr(0, current.size() - 1), 0, kSector);

  const Status refused = open().status();

  EXPECT_EQ(refused.code(), StatusCode::kCorruption);
  EXPECT_NE(refused.message().find("join again empty"), std::string::npos) << refused.message();
}

// RocksDB reads the end of a table file when it opens the database.
TEST_F(RocksdbLogRecovery, ATableWithABadSectorAtItsEndIsSetAsideAndTheLogStays) {
  const fs::path table = files_in(path_, ".sst").front();
  disk_->break_bytes(table, fs::file_size(table) - 100, fs::file_size(table));
  EXPECT_EQ(open().status().code(), StatusCode::kCorruption);

  const Result<OpenedEngine> opened = open(OpenMode::kSetDamagedAside);

  ASSERT_TRUE(opened.ok()) << opened.status().to_string();
  EXPECT_EQ(opened->lost.size(), 1U);
  EXPECT_EQ(opened->log_damage, "");
  EXPECT_TRUE(fs::exists(damaged_ / table.filename()));
  std::string value;
  EXPECT_EQ(*opened->engine->get(Family::kData, numbered_key(kAll - 1), value), Lookup::kFound);
}

TEST_F(RocksdbLogRecovery, ADamagedTableIsNotBlamedOnTheLog) {
  fs::resize_file(files_in(path_, ".sst").front(), 100);
  EXPECT_EQ(open().status().code(), StatusCode::kCorruption);
  EXPECT_FALSE(fs::exists(damaged_));
}

TEST_F(RocksdbLogRecovery, AMissingLogCountsAsLostSyncedWrites) {
  fs::remove(log_);

  const Found found = recover();

  EXPECT_EQ(found.keys, kFlushed);
  EXPECT_TRUE(found.lost_synced_writes);
  EXPECT_NE(found.damage.find("is gone"), std::string::npos) << found.damage;
}

TEST_F(RocksdbLogRecovery, TheEmptyLogOfAnEarlierStartDoesNotHideAMissingOne) {
  ASSERT_TRUE(open().ok());
  put_numbered(*open()->engine, kAll, kAll + 1);
  fs::remove(files_in(path_, ".log").back());

  EXPECT_TRUE(recover().lost_synced_writes);
}

// Replaying the later log would leave a hole, and the store would claim to have the writes in it.
TEST_F(RocksdbLogRecovery, ALogThatFollowsAMissingOneIsKeptAndNotReplayed) {
  const fs::path next = add_next_log();
  const std::string as_found = read_file(next);
  fs::remove(log_);

  const Found found = recover();

  EXPECT_EQ(found.keys, kFlushed);
  EXPECT_TRUE(found.lost_synced_writes);
  EXPECT_EQ(read_file(damaged_ / next.filename()), as_found);
}

// Such a change takes a sequence number that no table file records.
TEST_F(RocksdbLogRecovery, ErasingAnEmptyRangeDoesNotLookLikeAMissingLog) {
  for (const bool flushed : {true, false}) {
    for (uint64_t key = flushed ? kAll : kAll + 2, end = key + 2; key < end; ++key) {
      const Result<OpenedEngine> opened = open();
      ASSERT_EQ(opened->log_damage, "");
      const auto batch = opened->engine->new_batch();
      batch->put(Family::kData, numbered_key(key), numbered_value(key));
      batch->erase_range(Family::kData, "a", "a");
      ASSERT_TRUE(opened->engine->write(*batch, true).ok());
      if (!flushed) continue;
      ASSERT_TRUE(opened->engine->flush().ok());
      put_numbered(*opened->engine, key, key + 1);
    }
  }
  EXPECT_EQ(recover().keys, kAll + 4);
}

TEST_F(RocksdbLogRecovery, ReplaysACompressedLog) {
  write_with([](rocksdb::DBOptions& options) { options.wal_compression = rocksdb::kZSTD; });
  ASSERT_EQ(read_file(files_in(path_, ".log").back())[6], 9);

  const Found found = recover();

  EXPECT_EQ(found.keys, kAll + 300);
  EXPECT_EQ(found.damage, "");
}

TEST_F(RocksdbLogRecovery, ReplaysALogThatWasWrittenForRecycling) {
  write_with([](rocksdb::DBOptions& options) { options.recycle_log_file_num = 2; });
  ASSERT_EQ(read_file(files_in(path_, ".log").back())[6], 5);

  const Found found = recover();

  EXPECT_EQ(found.keys, kAll + 300);
  EXPECT_EQ(found.damage, "");
}

TEST_F(RocksdbLogRecovery, RefusesRecordsOfALaterRocksdbAndChangesNothing) {
  for (const int type : {10, 11, 130, 131}) {
    SCOPED_TRACE(type);
    const std::string summed =
        cat(std::string(1, static_cast<char>(type)), type % 2 == 1 ? "log#" : "", "new");
    const uint32_t crc = crc32c(summed);
    std::string log;
    ByteWriter(log).u32(((crc >> 15) | (crc << 17)) + 0xA282EAD8U);
    log += std::string("\3\0", 2) + summed;
    write_file(log_, log);

    EXPECT_EQ(open().status().code(), StatusCode::kForbidden);
    EXPECT_EQ(read_file(log_), log);
  }
}

}  // namespace
}  // namespace ringkv
