// A store of more table files than RocksDB opens at its start: any of a gigabyte or more.
#include <gtest/gtest.h>

#include <string>

#include "storage/rocksdb_engine.h"
#include "tests/storage/temp_directory.h"

namespace ringkv {
namespace {

constexpr int kFiles = 40;

std::string key_in(int file) { return std::to_string(1000 + file); }

// Files whose keys don't overlap are never merged.
void write_files(Engine& engine, Family family) {
  for (int file = 0; file < kFiles; ++file) {
    const std::unique_ptr<Batch> batch = engine.new_batch();
    batch->put(family, key_in(file), "value");
    ASSERT_TRUE(engine.write(*batch, false).ok());
    ASSERT_TRUE(engine.flush().ok());
  }
}

TEST(RocksdbOfManyFiles, AfterARestartACachedLookUpFindsTheValueOrWouldBlock) {
  for (const Family family : {Family::kData, Family::kHints}) {
    const TempDirectory directory;
    const RocksdbOptions options{
        .path = directory.path() / "db", .memory_bytes = 32 << 20, .may_create = true};
    write_files(*open_rocksdb(options)->engine, family);
    const std::unique_ptr<Engine> engine = std::move(open_rocksdb(options)->engine);

    for (int file = 0; file < kFiles; ++file) {
      std::string value = "of another key";
      Lookup found = *engine->get_cached(family, key_in(file), value);
      if (found == Lookup::kWouldBlock) found = *engine->get(family, key_in(file), value);
      ASSERT_EQ(found, Lookup::kFound) << "file " << file;
      ASSERT_EQ(value, "value") << "file " << file;
    }
  }
}

}  // namespace
}  // namespace ringkv
