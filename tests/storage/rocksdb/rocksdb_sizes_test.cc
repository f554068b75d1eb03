#include "storage/rocksdb/rocksdb_sizes.h"

#include <gtest/gtest.h>

namespace ringkv {
namespace {

TEST(RocksdbSizes, AllFilesOfATerabyteStayOpenWithTheUsualLimitsOfAService) {
  for (const uint64_t descriptors : {16'384U, 65'536U, 1'048'576U}) {
    const RocksdbSizes sizes = rocksdb_sizes({.descriptors = descriptors, .disk_bytes = uint64_t{1} << 40});
    EXPECT_GE(sizes.table_file_bytes * static_cast<uint64_t>(sizes.open_files), uint64_t{1} << 40);
    EXPECT_LE(static_cast<uint64_t>(sizes.open_files), descriptors / 4);
  }
}

TEST(RocksdbSizes, ASmallDiskKeepsSmallFiles) {
  EXPECT_EQ(rocksdb_sizes({.descriptors = 1024, .disk_bytes = uint64_t{8} << 30}).table_file_bytes,
            32U << 20);
}

TEST(RocksdbSizes, EachStepOfARewriteFitsIntoATwentiethOfTheDisk) {
  for (const uint64_t gibibytes : {3U, 10U, 20U, 100U}) {
    const uint64_t disk = gibibytes << 30;
    const RocksdbSizes sizes = rocksdb_sizes({.memory_bytes = uint64_t{8} << 30, .disk_bytes = disk});
    EXPECT_LE(32 * sizes.memtable_bytes, disk / 20);
    EXPECT_LE(4 * sizes.compaction_bytes, disk / 20);
  }
}

TEST(RocksdbSizes, MemtablesAndTheBlockCacheShareExactlyTheMemory) {
  for (const uint64_t memory : {uint64_t{16} << 20, uint64_t{85} << 20, uint64_t{8} << 30}) {
    const RocksdbSizes sizes = rocksdb_sizes({.memory_bytes = memory});
    EXPECT_EQ(sizes.write_buffer_bytes + sizes.block_cache_bytes, memory);
  }
  EXPECT_EQ(rocksdb_sizes({.memory_bytes = uint64_t{8} << 30}).memtable_bytes, 256U << 20);
}

TEST(RocksdbSizes, ARoundOfABlobRewriteTakesHalfOfTheRoomBeyondTheReserve) {
  constexpr uint64_t kGibibyte = uint64_t{1} << 30;
  const auto with_free = [](uint64_t bytes) {
    return std::filesystem::space_info{.capacity = 1000 * kGibibyte, .free = bytes, .available = bytes};
  };
  EXPECT_EQ(blob_round_bytes(with_free(108 * kGibibyte), 0), 50 * kGibibyte);
  EXPECT_EQ(blob_round_bytes(with_free(108 * kGibibyte), 100 * kGibibyte), 4 * kGibibyte);
  EXPECT_EQ(blob_round_bytes(with_free(kGibibyte), 0), kGibibyte / 4);  // half of the room for a rewrite
}

TEST(RocksdbSizes, HalfOfTheCoresMayCompact) {
  EXPECT_EQ(rocksdb_sizes({.cores = 1}).compaction_threads, 1);
  EXPECT_EQ(rocksdb_sizes({.cores = 8}).compaction_threads, 4);
  EXPECT_EQ(rocksdb_sizes({.cores = 128}).compaction_threads, 8);
}

}  // namespace
}  // namespace ringkv
