#include "node/data_plane/map_saver.h"

#include <gtest/gtest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include "base/text.h"
#include "storage/buckets/saved_rows.h"
#include "tests/node/support/node_fixture.h"
#include "tests/storage/support/store_fixture.h"

namespace ringkv {
namespace {

class MapSaves : public testing::Test {
 protected:
  static constexpr int kTwoLooks = 61;

  MapSaves() {
    for (int i = 0; i < 200; ++i) put(cat("k", i));
  }

  void put(const std::string& key) {
    fixture_.put(key, "v");
    EXPECT_EQ(fixture_.commit(), Status());
  }
  // Returns the bytes that the saver has staged.
  size_t step() {
    MessageOutbox outbox;
    const size_t before = fixture_.store->staged_bytes();
    if (now_ >= saver_.step_due_at()) saver_.step({now_}, outbox);
    return fixture_.store->staged_bytes() - before;
  }
  size_t pass_seconds(int seconds, const std::function<void()>& each = [] {}) {
    size_t bytes = 0;
    for (int second = 0; second < seconds; ++second, now_ += std::chrono::seconds(1)) {
      each();
      bytes += step();
      if (fixture_.store->has_staged()) {
        EXPECT_EQ(fixture_.commit(), Status());
      }
    }
    return bytes;
  }
  uint32_t unbuilt_after_crash() {
    return recover_rows(*fixture_.engine, fixture_.store->leaves(), {})->unbuilt();
  }
  // Each key has a bucket of its own, so the rows of all partitions take about 1 MB.
  void fill_many_buckets() {
    for (int i = 0; i < 16'000; ++i) {
      const Place place =
          place_of({.partitions = kTestPartitions}, cat(std::string(50, 'b'), i % 1000), cat(i));
      const Record record{.versions = {{.dot = fixture_.store->next_dot(), .value = "v"}}};
      fixture_.store->stage(place, fixture_.store->encoded(place, cat(i), record), {});
    }
    ASSERT_EQ(fixture_.commit(), Status());
  }

  StoreFixture fixture_;
  bool may_write_ = true;
  MapSaver saver_{*fixture_.store, [this] { return may_write_; }};
  Time now_;
};

TEST_F(MapSaves, WriteAnIdleStoreOnce) {
  ASSERT_EQ(unbuilt_after_crash(), kTestPartitions);

  EXPECT_GT(pass_seconds(kTwoLooks), 0U);

  EXPECT_EQ(unbuilt_after_crash(), 0U);
  EXPECT_EQ(pass_seconds(600), 0U);
}

TEST_F(MapSaves, LeaveOutAPartitionThatKeepsChanging) {
  const auto write = [this] { put("hot"); };

  pass_seconds(kTwoLooks, write);

  EXPECT_EQ(unbuilt_after_crash(), 1U);
  EXPECT_EQ(pass_seconds(600, write), 0U);
}

TEST_F(MapSaves, DoNotCountIfTheirOwnBatchChangesThePartition) {
  fixture_.put("staged", "v");
  saver_.on_built(StoreFixture::place("staged").partition);

  ASSERT_GT(step(), 0U);
  ASSERT_EQ(fixture_.commit(), Status());

  EXPECT_EQ(unbuilt_after_crash(), kTestPartitions);
  pass_seconds(kTwoLooks);
  EXPECT_EQ(unbuilt_after_crash(), 0U);
}

TEST_F(MapSaves, WaitWhileTheStoreMayNotBeWritten) {
  may_write_ = false;
  saver_.on_built(0);

  EXPECT_EQ(pass_seconds(600), 0U);

  may_write_ = true;
  EXPECT_GT(step(), 0U);
}

TEST_F(MapSaves, StageOneBoundedStepForEachCommit) {
  fill_many_buckets();
  for (Partition partition = 0; partition < kTestPartitions; ++partition) saver_.on_built(partition);

  EXPECT_LT(step(), MapSaver::kStepBytes * 5 / 4);
  EXPECT_EQ(step(), 0U);

  pass_seconds(5);
  EXPECT_EQ(unbuilt_after_crash(), 0U);
}

// The writes come in bursts, and all partitions are quiet in between.
TEST_F(MapSaves, KeepToTheirRate) {
  constexpr int kSeconds = 1800;
  fill_many_buckets();
  const size_t whole_map = pass_seconds(kTwoLooks);
  size_t bytes = 0;

  for (int second = 0; second < kSeconds; second += 60) {
    for (int i = 0; i < 200; ++i) fixture_.put(cat("k", i), "v");
    ASSERT_EQ(fixture_.commit(), Status());
    bytes += pass_seconds(60);
  }

  ASSERT_GT(whole_map, 60 * MapSaver::kBytesPerSecond);
  EXPECT_GT(bytes, whole_map);
  EXPECT_LE(bytes, kSeconds * MapSaver::kBytesPerSecond);
}

TEST(MapSavesOfANode, SpareASecondCrashTheBuild) {
  NodeFixture fixture;
  for (int i = 0; i < 200; ++i) ASSERT_EQ(fixture.put(cat("k", i), "v"), Status());
  const auto built_after_crash = [&fixture] {
    fixture.kill();
    fixture.start();
    for (int tick = 0; tick < 10; ++tick) fixture.pass(kLoopTick);
    return fixture.node->life()->store().bucket_map().built();
  };

  EXPECT_EQ(built_after_crash(), 16U);
  ASSERT_EQ(fixture.put("later", "v"), Status());
  EXPECT_EQ(built_after_crash(), 1U);
  EXPECT_EQ(built_after_crash(), 0U);
}

}  // namespace
}  // namespace ringkv
