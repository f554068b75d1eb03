#include "node/data_plane/map_builder.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "base/text.h"
#include "storage/record/storage_key.h"
#include "tests/storage/support/store_fixture.h"

namespace ringkv {
namespace {

// The store has crashed with 40 keys, so its map is unbuilt.
class MapBuilds : public testing::Test {
 protected:
  MapBuilds() {
    for (int i = 0; i < 40; ++i) fixture_.put(cat("k", i), "v");
    EXPECT_EQ(fixture_.commit(), Status());
    restart();
  }

  void restart() {
    builder_.reset();
    fixture_.kill();
    saver_.emplace(*fixture_.store, [] { return true; });
    builder_.emplace(NodeId{1}, *fixture_.engine, *fixture_.store, *saver_);
  }
  // Returns false if the builder begins no step.
  bool begin_step() {
    now_ += std::chrono::seconds(10);
    MessageOutbox outbox;
    if (now_ >= builder_->step_due_at()) builder_->step({now_}, outbox);
    if (outbox.envelopes().empty()) return false;
    job_ = std::get<DiskJob>(outbox.envelopes().front().message);
    return true;
  }
  void end_step() {
    MessageOutbox outbox;
    job_.then(job_.work(*fixture_.engine), {now_}, outbox);
  }
  void build() {
    for (int step = 0; step < 20 && begin_step(); ++step) end_step();
  }

  BucketMap& map() { return fixture_.store->bucket_map(); }
  uint64_t keys() {
    uint64_t keys = 0;
    for (Partition partition = 0; partition < kTestPartitions; ++partition)
      keys += map().table().counts(partition).keys;
    return keys;
  }
  TokenRanges ranges_of(const std::string& bucket) {
    return map().find({.buckets = {&bucket, 1}, .records_wanted = 1000});
  }
  bool finds(const std::string& key) { return contains_token(ranges_of(""), StoreFixture::place(key).token); }

  StoreFixture fixture_;
  std::optional<MapSaver> saver_;
  std::optional<MapBuilder> builder_;
  DiskJob job_;
  Time now_;
};

TEST_F(MapBuilds, ReplaceWalksByPositions) {
  EXPECT_TRUE(finds("k0"));
  EXPECT_FALSE(ranges_of("other").empty());

  build();

  EXPECT_EQ(map().table().unbuilt(), 0U);
  EXPECT_EQ(ranges_of("").size(), 40U);
  EXPECT_TRUE(ranges_of("other").empty());
  EXPECT_EQ(builder_->step_due_at(), Time::max());
}

TEST_F(MapBuilds, ReplayTheCommitsSinceTheirPin) {
  fixture_.put("k0", "", VersionKind::kTombstone);
  ASSERT_TRUE(begin_step());
  for (int i = 0; i < 10; ++i) fixture_.put(cat("later", i), "v");
  ASSERT_EQ(fixture_.commit(), Status());

  end_step();

  EXPECT_EQ(keys(), 49U);
  EXPECT_EQ(ranges_of("").size(), 50U);
  EXPECT_EQ(map().corrections(), 0U);
}

TEST_F(MapBuilds, WaitForTheBatchUnderWay) {
  fixture_.put("k0", "longer");
  const Commit commit = fixture_.store->take();
  ASSERT_EQ(fixture_.engine->write(*commit.batch, false), Status());

  if (begin_step()) end_step();
  fixture_.store->committed(commit);
  build();

  EXPECT_FALSE(fixture_.store->has_noted_loss());
  EXPECT_EQ(map().table().unbuilt(), 0U);
}

TEST_F(MapBuilds, AreCancelledByADrop) {
  const Partition partition = StoreFixture::place("k0").partition;
  ASSERT_TRUE(begin_step());
  fixture_.store->drop(partition, {});
  ASSERT_EQ(fixture_.commit(), Status());

  end_step();

  EXPECT_TRUE(map().table().is_built(partition));
  EXPECT_EQ(map().table().counts(partition), RowCounts());
}

TEST_F(MapBuilds, NoticeAVanishedRecord) {
  const std::unique_ptr<Batch> batch = fixture_.engine->new_batch();
  batch->erase(Family::kData, StoreFixture::place("k0").storage_key);
  ASSERT_EQ(fixture_.engine->write(*batch, true), Status());

  build();

  EXPECT_TRUE(fixture_.store->has_noted_loss());
  EXPECT_TRUE(finds("k0"));
}

TEST_F(MapBuilds, CountAndWalkAPartitionWithARecordThatCanNotBeDecoded) {
  const std::unique_ptr<Batch> batch = fixture_.engine->new_batch();
  batch->put(Family::kData, StoreFixture::place("k0").storage_key, "\xFF no record");
  ASSERT_EQ(fixture_.engine->write(*batch, true), Status());

  build();

  EXPECT_EQ(map().table().unbuilt(), 0U);
  EXPECT_FALSE(fixture_.store->has_noted_loss());
  EXPECT_TRUE(finds("k0"));
  EXPECT_FALSE(map().wants_build());
  for (const NamedRow& named : map().table().rows_of(StoreFixture::place("k0").partition))
    EXPECT_FALSE(named.row.is_listed());
}

TEST_F(MapBuilds, GoOnBehindAPartitionThatCanNotBeRead) {
  const Place damaged = StoreFixture::place("k0");
  fixture_.disk.damage(Family::kData, damaged.storage_key, damaged.storage_key);

  build();

  EXPECT_EQ(map().table().unbuilt(), 1U);
  EXPECT_FALSE(map().table().is_built(damaged.partition));
}

TEST_F(MapBuilds, RepairAMapThatHasMissedAChange) {
  build();
  const RowTable before = map().table();
  fixture_.put("missed", "v");
  ASSERT_EQ(fixture_.commit(), Status());
  map().adopt(before);

  EXPECT_TRUE(finds("missed"));

  EXPECT_EQ(map().corrections(), 1U);
  build();
  EXPECT_EQ(ranges_of("").size(), 41U);
}

TEST_F(MapBuilds, GiveARowItsPositionsBackOnceItIsASmallPart) {
  build();
  // The keys of a group lie in one partition.
  const auto put_in = [this](const std::string& bucket, int keys) {
    for (int i = 0; i < keys; ++i) {
      Place place = place_of({.partitions = kTestPartitions}, bucket, cat(i));
      place.token = static_cast<Token>(2 * i) << 44;
      place.partition = 0;
      place.leaf = leaf_of(place.token, kTestPartitions);
      place.storage_key = storage_key(place.token, bucket, cat(i));
      Record record{.versions = {{.dot = fixture_.store->next_dot(), .value = "v"}}};
      fixture_.store->stage(place, fixture_.store->encoded(place, cat(i), record), {});
    }
    ASSERT_EQ(fixture_.commit(), Status());
  };
  put_in("first", 70);
  put_in("later", 5000);
  EXPECT_EQ(ranges_of("first"), TokenRanges{tokens_of_partition(0, kTestPartitions)});

  build();

  EXPECT_EQ(ranges_of("first").size(), 70U);
}

}  // namespace
}  // namespace ringkv
