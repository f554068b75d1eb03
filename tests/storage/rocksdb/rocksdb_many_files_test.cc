// A store of more table files than RocksDB opens at its start: any of a gigabyte or more.
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "base/environment/random.h"
#include "tests/storage/support/rocksdb_files.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

constexpr int kFiles = 40;

std::string key_in(int file) { return std::to_string(1000 + file); }

std::unique_ptr<Engine> engine_in(const TempDirectory& directory) {
  return std::move(open_small_rocksdb(directory.path() / "db")->engine);
}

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
    write_files(*engine_in(directory), family);
    const std::unique_ptr<Engine> engine = engine_in(directory);

    for (int file = 0; file < kFiles; ++file) {
      std::string value = "of another key";
      Lookup found = *engine->get_cached(family, key_in(file), value);
      if (found == Lookup::kWouldBlock) found = *engine->get(family, key_in(file), value);
      ASSERT_EQ(found, Lookup::kFound) << "file " << file;
      ASSERT_EQ(value, "value") << "file " << file;
    }
  }
}

// Of the 40, one in the middle can't be read.
class RocksdbWithABadFile : public testing::Test {
 protected:
  RocksdbWithABadFile() {
    write_files(*engine_in(directory), Family::kData);
    engine = engine_in(directory);
    const auto files = files_in(directory.path() / "db", ".sst");
    EXPECT_EQ(files.size(), size_t{kFiles});
    file = files.at(kFiles / 2);
  }

  void damage_first_block() const { flip_bits(file, 10, 1); }
  Status walk() const { return status_at_end(engine->seek(Family::kData, "", "")); }
  Status walk_back() const { return status_at_end(engine->seek_back(Family::kData, "", "", Caching::kOn)); }
  static Status status_at_end(const std::unique_ptr<Cursor>& cursor) {
    while (cursor->valid()) cursor->next();
    return cursor->status();
  }

  const TempDirectory directory;
  std::unique_ptr<Engine> engine;
  std::filesystem::path file;
};

TEST_F(RocksdbWithABadFile, AWalkTellsOfADamagedFirstBlock) {
  damage_first_block();
  EXPECT_EQ(walk().code(), StatusCode::kCorruption);
  EXPECT_EQ(walk_back().code(), StatusCode::kCorruption);
}

TEST_F(RocksdbWithABadFile, AWalkTellsThatItIsGone) {
  std::filesystem::remove(file);
  EXPECT_EQ(walk().code(), StatusCode::kCorruption);
  EXPECT_EQ(walk_back().code(), StatusCode::kCorruption);
}

TEST_F(RocksdbWithABadFile, ACompactionDoesNotLeaveItOut) {
  damage_first_block();
  EXPECT_EQ(engine->reclaim(Family::kData, "0", "9").code(), StatusCode::kCorruption);
}

TEST(RocksdbOfManyFiles, AWalkShowsNothingOfErasedRangesWhereverTheirTombstonesLie) {
  const TempDirectory directory;
  std::unique_ptr<Engine> engine = engine_in(directory);
  std::map<std::string, std::string> held;
  SeededRandom random(1);
  for (int step = 0; step < 600; ++step) {
    const int first = static_cast<int>(random.below(200));
    const std::unique_ptr<Batch> batch = engine->new_batch();
    if (random.one_in(4)) {
      batch->erase_range(Family::kData, key_in(first), key_in(first + 20));
      held.erase(held.lower_bound(key_in(first)), held.lower_bound(key_in(first + 20)));
    } else {
      for (int i = first; i < first + 5; ++i)
        batch->put(Family::kData, key_in(i), held[key_in(i)] = key_in(step));
    }
    ASSERT_TRUE(engine->write(*batch, false).ok());
    ASSERT_TRUE(random.one_in(2) || engine->flush().ok());
    if (random.one_in(40)) {
      engine.reset();
      engine = engine_in(directory);
    }

    const int from = static_cast<int>(random.below(200));
    const std::string lower = key_in(from), upper = key_in(from + 60);
    std::map<std::string, std::string> shown;
    for (const auto cursor = engine->seek(Family::kData, lower, upper); cursor->valid(); cursor->next())
      shown.emplace(cursor->key(), cursor->value());
    ASSERT_EQ(shown, std::map(held.lower_bound(lower), held.lower_bound(upper))) << "step " << step;
    std::map<std::string, std::string> shown_back;
    for (const auto cursor = engine->seek_back(Family::kData, lower, upper, Caching::kOff); cursor->valid();
         cursor->next())
      shown_back.emplace(cursor->key(), cursor->value());
    ASSERT_EQ(shown_back, shown) << "step " << step;
  }
}

}  // namespace
}  // namespace ringkv
