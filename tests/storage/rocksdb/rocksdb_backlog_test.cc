#include "storage/rocksdb/rocksdb_backlog.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "storage/rocksdb/rocksdb_tuning.h"
#include "storage/rocksdb/rocksdb_versions.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

TEST(RocksdbBacklog, TheUsualFilesOfLevel0AreNoBacklogHoweverLargeTheStoreIs) {
  const TempDirectory directory;
  const RocksdbTuning tuning =
      tune_rocksdb(*rocksdb::Env::Default(), {.path = directory.path() / "db", .memory_bytes = 64 << 20});
  rocksdb::Options options(tuning.database, tuning.families.at(1).options);
  options.disable_auto_compactions = true;
  // Each kilobyte then counts as much as 64 GB.
  options.soft_pending_compaction_bytes_limit >>= 26;
  std::unique_ptr<rocksdb::DB> database;
  const rocksdb::Status opened =
      rocksdb::DB::Open(options, directory.path() / "db", OpenedInto(database).argument());
  ASSERT_TRUE(opened.ok()) << opened.ToString();
  const auto backlog_with = [&](int further_files) {
    for (int file = 0; file < further_files; ++file) {
      EXPECT_TRUE(database->Put({}, "0123456789", std::to_string(file)).ok());
      EXPECT_TRUE(database->Flush({}).ok());
    }
    tuning.backlog->attach(*database, {database->DefaultColumnFamily()});
    tuning.backlog->detach();
    return tuning.backlog->percent();
  };

  EXPECT_EQ(backlog_with(12), 0U);
  EXPECT_EQ(backlog_with(14), 50U);
}

}  // namespace
}  // namespace ringkv
