// A damaged log tells whether it took anything that had been synced.
#include "storage/rocksdb/rocksdb_lost_log.h"

#include <gtest/gtest.h>

#include "storage/engine/lost_ranges.h"
#include "storage/rocksdb/rocksdb_tuning.h"
#include "storage/rocksdb/rocksdb_versions.h"
#include "tests/storage/support/rocksdb_files.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

namespace fs = std::filesystem;

constexpr uint64_t kSynced = 200;
constexpr uint64_t kKeys = 400;

class RocksdbLostLog : public testing::Test {
 protected:
  // The first half of the keys is synced, the rest isn't; then the process is killed.
  RocksdbLostLog() {
    auto opened = open_small_rocksdb(directory_.path() / "running");
    put_numbered(*opened->engine, 0, kSynced);
    synced_bytes_ = read_file(files_in(directory_.path() / "running", ".log").back()).size();
    for (uint64_t number = kSynced; number < kKeys; ++number) {
      auto batch = opened->engine->new_batch();
      batch->put(Family::kData, numbered_key(number), numbered_value(number));
      EXPECT_TRUE(opened->engine->write(*batch, false).ok());
    }
    copy_directory(directory_.path() / "running", path_);
  }

  void flip_a_bit_at(uint64_t offset) const {
    const fs::path log = files_in(path_, ".log").back();
    std::string bytes = read_file(log);
    ASSERT_LT(offset, bytes.size());
    bytes[offset] = static_cast<char>(bytes[offset] ^ 1);
    write_file(log, bytes);
  }

  // What the store is told; "": nothing that was synced is lost.
  std::string told() const {
    auto opened = open_small_rocksdb(path_);
    EXPECT_TRUE(opened.ok()) << opened.status().to_string();
    std::string damage;
    EXPECT_TRUE(opened->engine->get(Family::kMeta, kLostLogKey, damage).ok());
    return damage;
  }

  const TempDirectory directory_;
  const fs::path path_ = directory_.path() / "killed";
  uint64_t synced_bytes_ = 0;
};

TEST_F(RocksdbLostLog, DamageBeforeWhatWasSyncedIsRememberedUntilTheStoreHasSettledIt) {
  flip_a_bit_at(synced_bytes_ / 2);
  for (int start = 0; start < 3; ++start)
    EXPECT_NE(told().find(".log is damaged at byte"), std::string::npos);
}

TEST_F(RocksdbLostLog, IsToldThoughTheFileThatNamesTheDatabaseIsGoneToo) {
  flip_a_bit_at(synced_bytes_ / 2);
  ASSERT_TRUE(std::filesystem::remove(path_ / "IDENTITY"));
  EXPECT_NE(told(), "");
}

TEST_F(RocksdbLostLog, DamageBehindAllThatWasSyncedIsWhatAPowerCutLeaves) {
  flip_a_bit_at(synced_bytes_ + 2000);
  EXPECT_EQ(told(), "");
}

TEST_F(RocksdbLostLog, AWholeLogHasLostNothing) { EXPECT_EQ(told(), ""); }

// RocksDB has dropped the rest of the log, and with it all that tells of the loss, when the process dies.
TEST_F(RocksdbLostLog, AKilledStartForgetsNothing) {
  flip_a_bit_at(synced_bytes_ / 2);
  rocksdb::Env& env = *rocksdb::Env::Default();
  ASSERT_TRUE(LostLog(env, path_).note("the log is damaged", read_file(path_ / "IDENTITY")).ok());
  {
    RocksdbTuning tuning = tune_rocksdb(env, {.path = path_});
    tuning.database.wal_recovery_mode = rocksdb::WALRecoveryMode::kPointInTimeRecovery;
    std::vector<rocksdb::ColumnFamilyHandle*> handles;
    std::unique_ptr<rocksdb::DB> database;
    ASSERT_TRUE(
        rocksdb::DB::Open(tuning.database, path_, tuning.families, &handles, OpenedInto(database).argument())
            .ok());
    for (rocksdb::ColumnFamilyHandle* handle : handles) database->DestroyColumnFamilyHandle(handle);
  }
  EXPECT_EQ(told(), "the log is damaged");
}

// Who stores the bytes of a log as a value can't make another log look damaged.
TEST(SyncMark, IsOfOneDatabase) { EXPECT_NE(sync_mark(7, "a"), sync_mark(7, "b")); }

}  // namespace
}  // namespace ringkv
