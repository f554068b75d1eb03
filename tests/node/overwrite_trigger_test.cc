#include "node/overwrite_trigger.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

constexpr uint64_t kGibibyte = uint64_t{1} << 30;

// All sizes are in GiB.
struct StoreSizes {
  uint64_t live = 100;
  uint64_t tables = 0;
  uint64_t blobs = 100;
  uint64_t found_garbage = 0;
  uint64_t spare = 800;
};

OverwriteTrigger::Sight sight_of(const StoreSizes& store) {
  return {.live_bytes = store.live * kGibibyte,
          .stored_bytes = (store.tables + store.blobs) * kGibibyte,
          .blob_bytes = store.blobs * kGibibyte,
          .blob_garbage_bytes = store.found_garbage * kGibibyte,
          .spare_bytes = store.spare * kGibibyte,
          .disk_bytes = 1000 * kGibibyte};
}

TEST(OverwriteTrigger, IsDueOnceTheFilesHaveDoubledThoughNoCompactionHasFoundGarbage) {
  OverwriteTrigger trigger;
  EXPECT_FALSE(trigger.is_due(sight_of({})));
  EXPECT_FALSE(trigger.is_due(sight_of({.blobs = 199})));
  EXPECT_TRUE(trigger.is_due(sight_of({.blobs = 200})));
}

TEST(OverwriteTrigger, CountsTheGarbageThatAnEarlierProcessHasLeft) {
  EXPECT_FALSE(OverwriteTrigger().is_due(sight_of({.blobs = 199, .found_garbage = 99})));
  EXPECT_TRUE(OverwriteTrigger().is_due(sight_of({.blobs = 200, .found_garbage = 100})));
}

TEST(OverwriteTrigger, IsDueOnceTheGarbageHasTakenHalfOfTheSpareRoom) {
  OverwriteTrigger trigger;
  EXPECT_FALSE(trigger.is_due(sight_of({.spare = 20})));
  EXPECT_FALSE(trigger.is_due(sight_of({.blobs = 109, .spare = 11})));
  EXPECT_TRUE(trigger.is_due(sight_of({.blobs = 110, .spare = 10})));
}

TEST(OverwriteTrigger, RewritesAFullDiskOnlyForAHundredthOfTheStore) {
  EXPECT_FALSE(OverwriteTrigger().is_due(sight_of({.blobs = 900, .found_garbage = 8, .spare = 0})));
  EXPECT_TRUE(OverwriteTrigger().is_due(sight_of({.blobs = 900, .found_garbage = 9, .spare = 0})));
}

TEST(OverwriteTrigger, IgnoresNewValuesAndThoseThatMoveOutOfTableFiles) {
  OverwriteTrigger trigger;
  EXPECT_FALSE(trigger.is_due(sight_of({.tables = 100, .blobs = 0})));
  EXPECT_FALSE(trigger.is_due(sight_of({})));
  EXPECT_FALSE(trigger.is_due(sight_of({.live = 900, .blobs = 900, .spare = 0})));
}

TEST(OverwriteTrigger, IgnoresAStoreWithoutLargeValues) {
  OverwriteTrigger trigger;
  EXPECT_FALSE(trigger.is_due(sight_of({.tables = 100, .blobs = 0})));
  EXPECT_FALSE(trigger.is_due(sight_of({.tables = 900, .blobs = 0, .spare = 0})));
}

TEST(OverwriteTrigger, RepeatsARewriteOnlyForNewGarbage) {
  OverwriteTrigger trigger;
  const OverwriteTrigger::Sight doubled = sight_of({.blobs = 200, .found_garbage = 100});
  EXPECT_TRUE(trigger.is_due(doubled));
  EXPECT_FALSE(trigger.is_due(doubled));  // The rewrite has failed.
  EXPECT_FALSE(trigger.is_due(sight_of({})));
  EXPECT_TRUE(trigger.is_due(doubled));
}

}  // namespace
}  // namespace ringkv
