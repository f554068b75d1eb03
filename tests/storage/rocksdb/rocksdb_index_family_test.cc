// The entries of indexes lie in RocksDB's own column family, which RocksDB treats specially.
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "storage/rocksdb/rocksdb_engine.h"
#include "tests/storage/support/rocksdb_files.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

void write_one(Engine& engine, Family family, const std::string& key) {
  const std::unique_ptr<Batch> batch = engine.new_batch();
  batch->put(family, key, "value");
  ASSERT_TRUE(engine.write(*batch, true).ok());
}

// Leaves one table file, which holds an entry, and a record that only the log has. Returns that file.
std::filesystem::path write_entry_and_record(const std::filesystem::path& path) {
  const Result<OpenedEngine> opened = open_small_rocksdb(path);
  write_one(*opened->engine, Family::kIndexes, "entry");
  EXPECT_TRUE(opened->engine->flush().ok());
  write_one(*opened->engine, Family::kData, "record");
  for (const auto& file : std::filesystem::directory_iterator(path)) {
    if (file.path().extension() == ".sst") return file.path();
  }
  return {};
}

TEST(RocksdbIndexFamily, ADamagedFileLosesNothingElse) {
  for (const bool is_gone : {false, true}) {
    const TempDirectory directory;
    const std::filesystem::path path = directory.path() / "db";
    const std::filesystem::path table = write_entry_and_record(path);
    std::filesystem::resize_file(table, 100);
    if (is_gone) std::filesystem::remove(table);

    const Result<OpenedEngine> opened = open_small_rocksdb(path, OpenMode::kSetDamagedAside);

    ASSERT_TRUE(opened.ok()) << opened.status().to_string();
    ASSERT_EQ(opened->lost.size(), 1U);
    EXPECT_EQ(opened->lost.front().family, Family::kIndexes);
    std::string value;
    EXPECT_EQ(*opened->engine->get(Family::kData, "record", value), Lookup::kFound);
    EXPECT_EQ(*opened->engine->get(Family::kIndexes, "entry", value), Lookup::kAbsent);
  }
}

TEST(RocksdbIndexFamily, ACursorCountsTheErasuresThatACompactionRemoves) {
  const TempDirectory directory;
  const Result<OpenedEngine> opened = open_small_rocksdb(directory.path() / "db");
  Engine& engine = *opened->engine;
  const std::unique_ptr<Batch> batch = engine.new_batch();
  for (uint64_t i = 0; i <= 100; ++i) batch->put(Family::kIndexes, numbered_key(i), "value");
  for (uint64_t i = 0; i < 100; ++i) batch->erase(Family::kIndexes, numbered_key(i));
  ASSERT_TRUE(engine.write(*batch, false).ok());
  EXPECT_EQ(engine.seek(Family::kIndexes, "", "")->erasures_passed(), 100U);

  ASSERT_TRUE(engine.reclaim(Family::kIndexes, "", numbered_key(100)).ok());

  EXPECT_EQ(engine.seek(Family::kIndexes, "", "")->erasures_passed(), 0U);
}

}  // namespace
}  // namespace ringkv
