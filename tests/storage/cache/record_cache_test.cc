#include "storage/cache/record_cache.h"

#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <string>

#include "base/environment/random.h"
#include "tests/storage/support/store_fixture.h"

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
  for (const uint64_t memory_bytes : {0, 100, 3000, 50'000, 500'000}) {
    SeededRandom random(memory_bytes);
    RecordCache cache(memory_bytes);
    std::map<uint64_t, std::string> last;
    int hits = 0;
    for (int step = 0; step < 50'000; ++step) {
      const uint64_t number = random.below(50);
      if (const auto found = cache.find(key(number))) {
        ASSERT_EQ(*found, last[number]) << memory_bytes << " bytes, step " << step;
        ++hits;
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
    EXPECT_EQ(hits > 0, memory_bytes > 0) << memory_bytes << " bytes";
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
    kill();  // what it has stamped it would have without a read
    EXPECT_EQ(value(), "old");
  }

  std::string value() {
    StoredRecord stored;
    const Lookup found = *store->read_cached(place("k"), stored);
    return found == Lookup::kFound ? std::string(stored.decode()->versions.at(0).value) : "nothing";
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

TEST_F(CachedRecord, SparesAPutItsRead) {
  kill();
  EXPECT_EQ(value(), "old");
  disk.set_blocking_share(1, 1);
  EXPECT_TRUE(store->newest_head(place("k"))->has_value());
}

// The same store after a restart: only a worker finds "k".
class ColdRecord : public CachedRecord {
 protected:
  using Wanted = RecordStore::Wanted;

  ColdRecord() { kill(); }

  // What it does when it is back on the loop.
  std::function<void()> worker_reads(Wanted wanted = Wanted::kRecord) {
    std::string bytes;
    EXPECT_TRUE(engine->get(Family::kData, place("k").storage_key, bytes).ok());
    return [this, bytes, wanted, committed = store->last_committed()] {
      StoredRecord stored(bytes);
      store->remember(place("k"), stored, wanted, committed);
    };
  }
  std::string value_in_memory() {
    disk.set_blocking_share(1, 1);
    std::string found = value();
    disk.set_blocking_share(0, 1);
    return found;
  }
};

TEST_F(ColdRecord, IsKeptWhateverIsWrittenOfOtherKeys) {
  const auto back = worker_reads();
  put("other", "v");
  ASSERT_TRUE(commit().ok());
  back();
  EXPECT_EQ(value_in_memory(), "old");
}

TEST_F(ColdRecord, IsKeptRightAfterItsOwnCommit) {
  put("k", "new");
  ASSERT_TRUE(commit().ok());
  worker_reads()();
  EXPECT_EQ(value_in_memory(), "new");
}

TEST_F(ColdRecord, OfADigestOnlyTheHeadIsKept) {
  const RecordHead head = **store->newest_head(place("k"));
  ASSERT_FALSE(store->committed_head(place("k")));
  worker_reads(Wanted::kHead)();
  EXPECT_EQ(store->committed_head(place("k")), head);
  EXPECT_EQ(value_in_memory(), "nothing");
}

TEST_F(ColdRecord, IsNotKeptAfterAPutHasOvertakenTheRead) {
  const auto back_with_record = worker_reads(), back_with_head = worker_reads(Wanted::kHead);
  const Dot dot = put("k", "new");
  ASSERT_TRUE(commit().ok());
  back_with_record(), back_with_head();
  EXPECT_EQ(value(), "new");
  EXPECT_EQ(store->committed_head(place("k"))->dots, std::vector{dot});
}

TEST_F(ColdRecord, IsNotKeptWhenAPutWasUnderWayBeforeTheRead) {
  put("k", "new");
  const Commit under_way = store->take();
  const auto back = worker_reads();
  ASSERT_TRUE(engine->write(*under_way.batch, true).ok());
  store->committed(under_way);
  back();
  EXPECT_EQ(value(), "new");
}

TEST_F(ColdRecord, IsNotKeptAfterItsPartitionHasGone) {
  const auto back = worker_reads();
  store->drop(place("k").partition, {});
  ASSERT_TRUE(commit().ok());
  back();
  EXPECT_EQ(value(), "nothing");
}

TEST_F(ColdRecord, AfterManyLooksInVainFewAreTakenUntilTheyPayAgain) {
  StoredRecord stored;
  const auto answered_of = [&](int reads) {
    int answered = 0;
    for (int i = 0; i < reads; ++i)
      answered += *store->read_cached(place("absent"), stored) == Lookup::kAbsent;
    return answered;
  };
  disk.set_blocking_share(1, 1);
  answered_of(1000);
  disk.set_blocking_share(0, 1);
  EXPECT_EQ(answered_of(2 * EngineOdds::kSampleEvery), 2);
  EXPECT_TRUE(store->newest_head_at_hand(place("new"))->has_value()) << "puts have their own odds";
  answered_of(EngineOdds::kInVainMax * EngineOdds::kSampleEvery);
  EXPECT_EQ(answered_of(100), 100);
}

// A sweeper has no worker to ask whether its erasure is done.
TEST_F(ColdRecord, WhoHasNoOtherWayAlwaysLooks) {
  disk.set_blocking_share(1, 1);
  for (int i = 0; i < EngineOdds::kInVainMax / 2; ++i)
    EXPECT_FALSE(store->newest_head_at_hand(place("k"))->has_value());
  disk.set_blocking_share(0, 1);
  EXPECT_FALSE(store->newest_head_at_hand(place("k"))->has_value());
  EXPECT_TRUE(store->newest_head(place("k"))->has_value());
}

}  // namespace
}  // namespace ringkv
