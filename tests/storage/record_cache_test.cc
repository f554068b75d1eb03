#include "storage/record_cache.h"

#include <gtest/gtest.h>

#include <map>
#include <string>

#include "base/random.h"
#include "tests/storage/store_fixture.h"

namespace ringkv {
namespace {

KeyIdentity key(uint64_t number) { return identity_of("", std::to_string(number)); }

TEST(RecordCache, HoldsNearlyAllThatFits) {
  RecordCache cache(1 << 20);
  const std::string record(250, 'r');
  for (uint64_t i = 0; i < 10'000; ++i) cache.insert(key(i), record);
  int found = 0;
  for (uint64_t i = 7000; i < 10'000; ++i) found += cache.find(key(i)) == record ? 1 : 0;
  EXPECT_GT(found, 2950);
  EXPECT_FALSE(cache.find(key(6000)));
}

TEST(RecordCache, ShowsTheLastRecordOfAKeyOrNone) {
  for (const uint64_t memory_bytes : {0, 100, 3000, 50'000}) {
    SeededRandom random(memory_bytes);
    RecordCache cache(memory_bytes);
    std::map<uint64_t, std::string> last;
    for (int step = 0; step < 50'000; ++step) {
      const uint64_t number = random.below(50);
      if (const auto found = cache.find(key(number))) {
        ASSERT_EQ(*found, last[number]) << memory_bytes << " bytes, step " << step;
      }
      if (random.one_in(1000)) {
        cache.clear();
        last.clear();
      } else if (random.one_in(4)) {
        cache.erase(key(number));
        last.erase(number);
      } else {
        last[number] =
            std::to_string(step) + std::string(random.below(random.one_in(20) ? 10'000 : 300), 'r');
        cache.insert(key(number), last[number]);
      }
    }
  }
}

TEST(RecordCache, TellsKeysApartByTheirLastBit) {
  RecordCache cache(1 << 16);
  KeyIdentity other = key(1);
  other.bytes.back() ^= 1;
  cache.insert(key(1), "one");
  EXPECT_FALSE(cache.find(other));
}

// A store in which "k" is "old", and has been read.
class CachedRecord : public ::testing::Test, protected StoreFixture {
 protected:
  CachedRecord() : StoreFixture(NodeId{1}, 1 << 16) {
    put("k", "old");
    EXPECT_TRUE(commit().ok());
    EXPECT_EQ(value(), "old");
  }

  std::string value() {
    std::string bytes;
    const Lookup found = *store->read_cached(place("k"), bytes);
    return found == Lookup::kFound ? decode_record(bytes)->versions.at(0).value : "nothing";
  }
};

TEST_F(CachedRecord, IsReadWithoutTheEngine) {
  disk.set_blocking_share(1, 1);
  EXPECT_EQ(value(), "old");
  EXPECT_EQ(store->cache_statistics().record_hits, 1U);
  EXPECT_EQ(store->cache_statistics().record_misses, 1U);
}

TEST_F(CachedRecord, WhatIsReadWhileAPutWaitsDoesNotOutliveIt) {
  put("k", "new");
  EXPECT_EQ(value(), "old");
  ASSERT_TRUE(commit().ok());
  EXPECT_EQ(value(), "new");
}

TEST_F(CachedRecord, GoesWhenItIsErased) {
  const RecordHead head = **store->newest_head(place("k"));
  store->erase(place("k"), head, head.context);
  ASSERT_TRUE(commit().ok());
  EXPECT_EQ(value(), "nothing");
}

TEST_F(CachedRecord, GoesWithItsPartition) {
  store->drop(place("k").partition, {});
  EXPECT_EQ(value(), "old");
  ASSERT_TRUE(commit().ok());
  EXPECT_EQ(value(), "nothing");
}

}  // namespace
}  // namespace ringkv
