#include "storage/buckets/saved_rows.h"

#include <gtest/gtest.h>

#include <string>

#include "storage/engine/memory_engine.h"

namespace ringkv {
namespace {

using namespace std::string_literals;

const std::string kKey = "b\0\0\0\1"s;
const std::string kValue =
    "\1"
    "\5\0\0\0\0\0\0\0\6\0\0\0\0\0\0\0"
    "\0\4\x64\x64\0\7"
    "\1a\x08\2\1\1\x09\3\0\0\1"s;

// Partition 1 has a record.
class SavedRows : public testing::Test {
 protected:
  SavedRows() { leaves_.set(kLeavesPerPartition, {.hash = {5, 6}, .keys = 1}); }

  RowTable recovered_from(const std::string& value) {
    const std::unique_ptr<Batch> batch = engine_.new_batch();
    batch->put(Family::kDigests, kKey, value);
    EXPECT_EQ(engine_.write(*batch, true), Status());
    return *recover_rows(engine_, leaves_, {});
  }
  std::string stored() {
    std::string value;
    return *engine_.get(Family::kDigests, kKey, value) == Lookup::kFound ? value : "absent";
  }

  LeafTable leaves_{2};
  MemoryDisk disk_;
  MemoryEngine engine_{disk_};
};

TEST_F(SavedRows, TheStoredBytesNeverChange) {
  const std::string positions = "\3\0\0\1"s;
  RowTable table(leaves_);
  table.install(1, {5, 6}, {{"a", {{2, 1, 1, 9}, PositionList(positions)}}, {"", {{100, 100, 0, 7}}}});

  EXPECT_EQ(save_rows(engine_, table), Status());

  EXPECT_EQ(stored(), kValue);
  const RowTable recovered = recovered_from(kValue);
  const BucketRow row = recovered.find(1, *recovered.number_of("a"));
  EXPECT_EQ(row.counts, (RowCounts{2, 1, 1, 9}));
  EXPECT_EQ(row.positions[1], 256);
  EXPECT_TRUE(recovered.is_saved(1));
}

TEST_F(SavedRows, OnlyTheSecondFormatCountsTheUnclearRecords) {
  const std::string second = "\2" + kValue.substr(1, 16) + "\3" + kValue.substr(17);
  const RowTable first = recovered_from(kValue);
  EXPECT_EQ(first.unclear(1), std::nullopt);
  RowTable table(leaves_);
  table.install(1, {5, 6}, first.rows_of(1), /*unclear=*/3);

  EXPECT_EQ(save_rows(engine_, table), Status());

  EXPECT_EQ(stored(), second);
  EXPECT_EQ(recovered_from(second).unclear(1), 3U);
}

TEST_F(SavedRows, DoNotCountOnceTheirPartitionHasChanged) {
  leaves_.set(kLeavesPerPartition + 1, {.hash = {1, 1}});

  EXPECT_FALSE(recovered_from(kValue).is_built(1));
}

TEST_F(SavedRows, DoNotCountIfTheyAreMalformed) {
  const std::string unsorted = kValue.substr(0, kValue.size() - 4) + "\0\1\3\0"s;
  for (const std::string& value : {"\3" + kValue.substr(1), kValue.substr(0, kValue.size() - 1),
                                   kValue.substr(0, 17), kValue + kValue.substr(23), unsorted})
    EXPECT_FALSE(recovered_from(value).is_built(1));
}

TEST_F(SavedRows, AreErasedOnceTheirPartitionIsEmpty) {
  RowTable table = recovered_from(kValue);
  table.install(1, {}, {});

  EXPECT_EQ(save_rows(engine_, table), Status());

  EXPECT_EQ(stored(), "absent");
}

}  // namespace
}  // namespace ringkv
