#include "replication/replica/run_read.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "base/text.h"
#include "storage/engine/memory_engine.h"

namespace ringkv {
namespace {

// Keys are numbers. A record is its key's number, with padding.
class RunReads : public testing::Test {
 protected:
  static std::string key_of(int number) { return cat(100'000 + number); }
  static std::vector<int> numbers(int count, int step) {
    std::vector<int> all(count);
    for (int i = 0; i < count; ++i) all[i] = i * step;
    return all;
  }

  void store(const std::vector<int>& keys, size_t bytes = 6) {
    const std::unique_ptr<Batch> batch = engine_.new_batch();
    for (const int key : keys)
      batch->put(Family::kData, key_of(key), key_of(key) + std::string(bytes - 6, ' '));
    ASSERT_TRUE(engine_.write(*batch, true).ok());
  }
  Status read(const std::vector<int>& keys) {
    for (const int key : keys) {
      Place place;
      place.storage_key = key_of(key);
      read_.add(place);
    }
    return read_.read(engine_);
  }
  std::string found(size_t index) const {
    const StoredRecord* record = read_.record_at(index);
    return record == nullptr ? "unread" : std::string(record->bytes().substr(0, 6));
  }

  MemoryDisk disk_;
  MemoryEngine engine_{disk_};
  RunRead read_;
};

TEST_F(RunReads, TakeOneCursorForKeysThatLieCloseTogether) {
  store(numbers(100, 2));
  disk_.fail(DiskCall::kGet, 2, DiskError::kInputOutput);  // A look-up would fail.

  ASSERT_EQ(read(numbers(80, 3)), Status());

  for (int i = 0; i < 80; ++i) EXPECT_EQ(found(i), i % 2 == 0 && 3 * i < 200 ? key_of(3 * i) : "") << i;
}

TEST_F(RunReads, TurnToLookUpsWhereRecordsLieMuchMoreDensely) {
  store(numbers(2000, 1));

  ASSERT_EQ(read(numbers(20, 100)), Status());

  for (int i = 0; i < 20; ++i) EXPECT_EQ(found(i), key_of(100 * i));
  EXPECT_GT(disk_.records_read(), 20U);
  EXPECT_LT(disk_.records_read(), 100U);
}

TEST_F(RunReads, LookUpKeysThatAreNotInOrder) {
  store(numbers(10, 1));
  const std::vector<int> keys{9, 8, 7, 6, 5, 4, 3, 2, 1, 0};

  ASSERT_EQ(read(keys), Status());

  for (size_t i = 0; i < keys.size(); ++i) EXPECT_EQ(found(i), key_of(keys[i]));
}

TEST_F(RunReads, StopAtFourMebibytes) {
  store(numbers(10, 1), size_t{1} << 20);

  ASSERT_EQ(read(numbers(10, 1)), Status());

  EXPECT_EQ(found(3), key_of(3));
  EXPECT_EQ(found(4), "unread");
}

TEST_F(RunReads, KeepWhatTheyHaveReadBeforeAnError) {
  store(numbers(3, 1));
  disk_.fail(DiskCall::kGet, 2, DiskError::kInputOutput);

  EXPECT_FALSE(read(numbers(3, 1)).ok());

  EXPECT_EQ(found(0), key_of(0));
  EXPECT_EQ(found(1), "unread");
}

TEST_F(RunReads, TakeNoKeyBehindADamagedFileForAbsent) {
  store(numbers(10, 1));
  disk_.damage(Family::kData, key_of(5), key_of(6));

  EXPECT_EQ(read(numbers(10, 1)).code(), StatusCode::kCorruption);

  EXPECT_EQ(found(5), "unread");
  EXPECT_EQ(found(9), "unread");
}

}  // namespace
}  // namespace ringkv
