#include "storage/merkle/leaf_audit.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "base/environment/random.h"
#include "base/text.h"
#include "storage/loss_recovery.h"
#include "storage/range_walk.h"
#include "storage/scan.h"
#include "tests/storage/support/store_fixture.h"

namespace ringkv {
namespace {

class LeafAuditTest : public testing::Test {
 protected:
  // Five keys in one leaf, in key order, and other keys around them.
  LeafAuditTest() {
    for (int number = 0; keys_.size() < 5; ++number) {
      const std::string key = cat("k", number);
      if (StoreFixture::place(key).leaf == leaf_) keys_.push_back(key);
    }
    std::sort(keys_.begin(), keys_.end(), [](const std::string& a, const std::string& b) {
      return StoreFixture::place(a).storage_key < StoreFixture::place(b).storage_key;
    });
    for (const std::string& key : keys_) fixture_.put(key, "v");
    for (int number = 0; number < 100; ++number) fixture_.put(cat("other ", number), "v");
    commit();
  }

  void commit() { ASSERT_TRUE(fixture_.commit().ok()); }
  void lose(const std::string& key) {
    fixture_.store->stage_erasure(Family::kData, StoreFixture::place(key).storage_key);
    commit();
  }
  LeafSums read_leaf() {
    const std::string key = StoreFixture::place(keys_[0]).storage_key;
    return read_record(*fixture_.engine, key, SumLeaf::kAlways, kTestPartitions)->sums;
  }
  bool passes(const LeafSums& sums) {
    return fixture_.store->finish_leaf_check(fixture_.store->begin_leaf_check(), sums).ok();
  }
  // Each takes only the record behind `after`.
  LeafSums scan_step(const std::string& after) {
    return scan_slice(*fixture_.engine, {.after = after,
                                         .partitions = {partition_},
                                         .ring_partitions = kTestPartitions,
                                         .records_max = 1,
                                         .sum_leaves = true})
        ->sums;
  }
  LeafSums walk_step(const std::string& after) {
    RangeStep step{.partition = partition_, .ring_partitions = kTestPartitions, .after = after};
    step.leaves.set(leaf_ % kLeavesPerPartition);
    step.bytes_max = 1;
    step.sum_leaves = true;
    const RangeSlice slice = *range_slice(*fixture_.engine, step);
    EXPECT_LE(slice.entries.size(), 1U);
    return slice.sums;
  }

  const LeafId leaf_ = StoreFixture::place("k0").leaf;
  const Partition partition_ = leaf_ / kLeavesPerPartition;
  StoreFixture fixture_;
  std::vector<std::string> keys_;
};

TEST_F(LeafAuditTest, ALostRecordIsNotedOnDiskBeforeTheStoreFails) {
  EXPECT_TRUE(passes(read_leaf()));
  lose(keys_[2]);
  EXPECT_FALSE(passes(read_leaf()));
  EXPECT_TRUE(fixture_.store->loss().ok());
  commit();
  EXPECT_EQ(fixture_.store->loss().code(), StatusCode::kCorruption);
  EXPECT_EQ(partitions_with_losses(*remember_lost_ranges(*fixture_.engine, {}), kTestPartitions),
            std::vector<Partition>{partition_});
}

TEST_F(LeafAuditTest, WritesBeforeAndDuringTheReadNeitherLookLikeALossNorHideOne) {
  SeededRandom random(1);
  const auto write_some = [&] {
    for (uint64_t left = random.below(4); left > 0; --left) {
      fixture_.put(keys_[1 + random.below(4)], cat("v", random.next()));
      if (random.one_in(2)) commit();
    }
  };
  for (int round = 0; round < 200; ++round) {
    if (round == 100) lose(keys_[0]);
    write_some();
    const LeafCheck check = fixture_.store->begin_leaf_check();
    write_some();
    const LeafSums sums = read_leaf();
    write_some();
    EXPECT_EQ(fixture_.store->finish_leaf_check(check, sums).ok(), round < 100) << round;
  }
}

TEST_F(LeafAuditTest, APartitionThatIsDroppedDuringTheReadIsNoLoss) {
  const LeafCheck check = fixture_.store->begin_leaf_check();
  const LeafSums sums = read_leaf();
  fixture_.store->drop(partition_, {});
  commit();
  EXPECT_TRUE(fixture_.store->finish_leaf_check(check, sums).ok());
}

TEST_F(LeafAuditTest, ALeafWithRecordsOfAnEarlierBootIsUnverifiedUntilItsFirstCheck) {
  EXPECT_TRUE(fixture_.store->is_leaf_verified(leaf_));
  fixture_.kill();
  EXPECT_FALSE(fixture_.store->is_leaf_verified(leaf_));
  EXPECT_TRUE(passes(read_leaf()));
  EXPECT_TRUE(fixture_.store->is_leaf_verified(leaf_));
}

TEST_F(LeafAuditTest, AScanStepInTheMiddleOfALeafAddsUpAllOfIt) {
  const std::string after = StoreFixture::place(keys_[1]).storage_key;
  EXPECT_EQ(scan_step(after), (LeafSums{{leaf_, fixture_.store->leaves().at(leaf_)}}));
  lose(keys_[4]);
  EXPECT_FALSE(passes(scan_step(after)));
}

TEST_F(LeafAuditTest, AWalkAddsUpALeafInTheStepThatBeginsIt) {
  EXPECT_EQ(walk_step(""), (LeafSums{{leaf_, fixture_.store->leaves().at(leaf_)}}));
  EXPECT_EQ(walk_step(StoreFixture::place(keys_[0]).storage_key), LeafSums());
  lose(keys_[4]);
  EXPECT_FALSE(passes(walk_step("")));
}

TEST_F(LeafAuditTest, ALeafThatHasLostAllItsRecordsIsFoundToo) {
  for (const std::string& key : keys_) lose(key);
  EXPECT_FALSE(passes(read_leaf()));
  EXPECT_FALSE(passes(walk_step("")));
  EXPECT_FALSE(passes(scan_step(first_key_of_leaf(leaf_, kTestPartitions))));
  const RangeStep lacking{.partition = partition_,
                          .ring_partitions = kTestPartitions,
                          .leaves_elsewhere = {{static_cast<uint8_t>(leaf_ % kLeavesPerPartition), {}}},
                          .sum_leaves = true};
  EXPECT_FALSE(passes(range_slice(*fixture_.engine, lacking)->sums));
}

}  // namespace
}  // namespace ringkv
