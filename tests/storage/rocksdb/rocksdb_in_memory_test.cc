#include <gtest/gtest.h>

#include "storage/recovery.h"
#include "storage/rocksdb/rocksdb_engine.h"
#include "tests/storage/support/large_values.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

// A node opens its engine again after a failure.
TEST(RocksdbInMemory, KeepsTablesAndLogAsLongAsItsEnvironmentLives) {
  const TempDirectory directory;
  const RocksdbOptions options{.path = directory.path() / "db", .memory_env = new_rocksdb_memory_env()};
  {
    const Result<OpenedEngine> first = open_rocksdb(options);
    ASSERT_TRUE(first.ok()) << first.status().to_string();
    Engine& engine = *first->engine;
    EXPECT_EQ(engine.disk_free_bytes(), engine.disk_size_bytes());
    ASSERT_TRUE(write_meta(engine, "flushed", "1").ok());
    ASSERT_TRUE(engine.flush().ok());
    ASSERT_TRUE(write_meta(engine, "logged", "2").ok());
    EXPECT_EQ(engine.disk_size_bytes() - engine.disk_free_bytes(), engine.statistics().at("table_bytes"));
  }
  const Result<OpenedEngine> second = open_rocksdb(options, OpenMode::kSetDamagedAside);
  ASSERT_TRUE(second.ok()) << second.status().to_string();
  EXPECT_EQ(*read_meta(*second->engine, "flushed"), "1");
  EXPECT_EQ(*read_meta(*second->engine, "logged"), "2");
  EXPECT_TRUE(std::filesystem::is_empty(directory.path()));
}

TEST(RocksdbInMemory, LargeValuesTakeOfItsDisk) {
  const Result<OpenedEngine> opened = open_rocksdb({.path = "/db", .memory_env = new_rocksdb_memory_env()});
  ASSERT_TRUE(opened.ok()) << opened.status().to_string();
  Engine& engine = *opened->engine;
  put_flushed(engine, {{"k", large_value(1, 1 << 20)}});

  EXPECT_GT(engine.disk_size_bytes() - engine.disk_free_bytes(), 1U << 20);
  EXPECT_TRUE(contents_of(engine) == Contents({{"k", large_value(1, 1 << 20)}}));
}

}  // namespace
}  // namespace ringkv
