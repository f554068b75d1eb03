// The token memtable must behave exactly like RocksDB's skip list, so both get the same random operations.
#include "storage/rocksdb/token_memtable.h"

#include <gtest/gtest.h>
#include <rocksdb/db.h>

#include <array>
#include <atomic>
#include <functional>
#include <memory>
#include <random>
#include <string>
#include <thread>

#include "storage/record/storage_key.h"
#include "storage/rocksdb/rocksdb_versions.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

// The parameter is the memtable's size, which decides the number of lists.
class TokenMemtableTest : public testing::TestWithParam<uint64_t> {
 protected:
  using DrawKey = std::function<std::string()>;

  TokenMemtableTest() {
    for (size_t i = 0; i < stores_.size(); ++i) {
      rocksdb::Options options;
      options.create_if_missing = true;
      options.allow_concurrent_memtable_write = false;
      if (i == 0) options.memtable_factory = token_memtable_factory(GetParam());
      const rocksdb::Status opened = rocksdb::DB::Open(
          options, (directory_.path() / std::to_string(i)).string(), OpenedInto(stores_.at(i)).argument());
      EXPECT_TRUE(opened.ok()) << opened.ToString();
    }
  }

  // Returns all that one random operation shows.
  static std::string act(rocksdb::DB& store, uint64_t choice, const std::string& key) {
    std::string shown;
    switch (choice % 8) {
      case 0:
        return store.Delete({}, key).ToString();
      case 1:
        return store.Get({}, key, &shown).ok() ? shown : "absent";
      case 2:
        return walk(store, choice / 8, key);
      default:
        return store.Put({}, key, std::to_string(choice)).ToString();
    }
  }

  static std::string walk(rocksdb::DB& store, uint64_t choice, const std::string& key) {
    const std::unique_ptr<rocksdb::Iterator> at(store.NewIterator({}));
    if (choice % 4 == 0) at->Seek(key);
    if (choice % 4 == 1) at->SeekForPrev(key);
    if (choice % 4 == 2) at->SeekToFirst();
    if (choice % 4 == 3) at->SeekToLast();
    std::string shown;
    for (int step = 0; step < 6 && at->Valid(); ++step) {
      shown += at->key().ToString() + '=' + at->value().ToString() + ' ';
      (choice >> (2 + step) & 1) != 0 ? at->Next() : at->Prev();
    }
    return shown;
  }

  static std::string everything(rocksdb::DB& store) {
    std::string shown;
    const std::unique_ptr<rocksdb::Iterator> at(store.NewIterator({}));
    for (at->SeekToFirst(); at->Valid(); at->Next()) shown += at->key().ToString() + at->value().ToString();
    return shown;
  }

  void compare(const DrawKey& draw_key) {
    for (int i = 0; i < 8000; ++i) {
      const uint64_t choice = random_();
      const std::string key = draw_key();
      ASSERT_EQ(act(*stores_[0], choice, key), act(*stores_[1], choice, key)) << "operation " << i;
    }
    ASSERT_TRUE(stores_[0]->Flush({}).ok());
    EXPECT_TRUE(everything(*stores_[0]) == everything(*stores_[1]));
  }

  TempDirectory directory_;
  std::array<std::unique_ptr<rocksdb::DB>, 2> stores_;
  std::mt19937_64 random_{7};
};

TEST_P(TokenMemtableTest, MatchesTheSkipListOnUniformTokens) {
  compare([this] { return storage_key(random_() % 3000 * 0x9E37'79B9'7F4A'7C15, "", "k"); });
}

TEST_P(TokenMemtableTest, MatchesTheSkipListWhenAllKeysShareAListAndOneIsHot) {
  compare([this] {
    return storage_key(random_() % 2 == 0 ? 20 : random_() % 40, "", std::to_string(random_() % 2));
  });
}

TEST_P(TokenMemtableTest, MatchesTheSkipListOnKeysThatAreShorterThanAToken) {
  compare([this] {
    std::string key(random_() % 10, '\0');
    for (char& byte : key) byte = "\x00\x01\xff"[random_() % 3];
    return key;
  });
}

// The family `digests` has keys of one letter, and of a letter and a number. Journal entries count down.
TEST_P(TokenMemtableTest, MatchesTheSkipListOnTheKeysOfDigests) {
  uint64_t batch = 100;
  compare([&] {
    const std::string number = storage_key(~(++batch - random_() % 100), "", "k");
    const std::array<std::string, 4> keys = {"j" + number.substr(0, 8), "p" + number.substr(4, 4),
                                             "t" + number, "j"};
    return keys.at(random_() % keys.size());
  });
}

// With the 8 bytes that RocksDB appends, these sizes take one, two and three bytes as a varint.
TEST_P(TokenMemtableTest, MatchesTheSkipListOnLongKeys) {
  compare([this] {
    constexpr std::array<size_t, 5> kSizes = {119, 120, 1000, 16'375, 16'376};
    const size_t size = kSizes.at(random_() % (random_() % 20 == 0 ? 5 : 3));
    std::string key(size, 'k');
    key.back() = static_cast<char>(random_() % 50);
    return key;
  });
}

// Groups are in the first, the last and some middle lists, with empty ones between them.
TEST_P(TokenMemtableTest, WalksLargeGroupsBackwardsWhileTheyGrow) {
  const auto put_one = [this] {
    const std::string key =
        storage_key(random_() % 4 * 0x5555'5555'5555'5555, "", std::to_string(random_() % 20'000));
    for (const auto& store : stores_) EXPECT_TRUE(store->Put({}, key, "v").ok());
  };
  for (int i = 0; i < 8000; ++i) put_one();
  const std::unique_ptr<rocksdb::Iterator> ours(stores_[0]->NewIterator({}));
  const std::unique_ptr<rocksdb::Iterator> theirs(stores_[1]->NewIterator({}));
  size_t steps = 0;
  for (ours->SeekToLast(), theirs->SeekToLast(); theirs->Valid(); ours->Prev(), theirs->Prev(), ++steps) {
    ASSERT_TRUE(ours->Valid()) << "step " << steps;
    ASSERT_EQ(ours->key().ToString(), theirs->key().ToString()) << "step " << steps;
    put_one();
  }
  EXPECT_FALSE(ours->Valid());
  EXPECT_GT(steps, 7000U);
}

TEST_P(TokenMemtableTest, AReaderSeesEveryEarlierWriteWhileAnotherThreadInserts) {
  constexpr uint64_t kWrites = 20'000;
  const auto key_of = [](uint64_t number) { return storage_key(number * 0x9E37'79B9'7F4A'7C15, "", "k"); };
  std::atomic<uint64_t> written = 0;
  std::thread writer([&] {
    for (; written < kWrites; ++written) EXPECT_TRUE(stores_[0]->Put({}, key_of(written), "v").ok());
  });
  std::string value;
  for (uint64_t before = 0; before < kWrites; before = written) {
    if (before == 0) continue;
    EXPECT_TRUE(stores_[0]->Get({}, key_of(before - 1), &value).ok());
    EXPECT_TRUE(stores_[0]->Get({}, key_of(random_() % before), &value).ok());
  }
  writer.join();
}

INSTANTIATE_TEST_SUITE_P(Sizes, TokenMemtableTest, testing::Values(0, 1 << 20));

}  // namespace
}  // namespace ringkv
