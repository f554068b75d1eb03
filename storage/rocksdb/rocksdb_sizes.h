// The sizes and counts that RocksDB is given, derived from what the machine has.
#pragma once

#include <cstdint>
#include <filesystem>

namespace ringkv {

struct EngineResources {
  uint64_t memory_bytes = 0;  // for memtables and the block cache
  unsigned cores = 1;
  uint64_t descriptors = 0;  // the limit of the process
  uint64_t disk_bytes = 0;
};

// Asks the system. The folder of `database` need not exist yet, but its parent does.
EngineResources engine_resources(const std::filesystem::path& database, uint64_t memory_bytes);

struct RocksdbSizes {
  uint64_t memtable_bytes = 0;
  uint64_t write_buffer_bytes = 0;  // One memtable fills while another is flushed.
  uint64_t block_cache_bytes = 0;
  int block_cache_shard_bits = 0;
  uint64_t table_file_bytes = 0;
  uint64_t compaction_bytes = 0;  // A step of a rewrite may take up to twice as much.
  int open_files = 0;
  int compaction_threads = 0;
};

RocksdbSizes rocksdb_sizes(const EngineResources& resources);

// Returns how much a round of a blob rewrite may write. Fewer rounds compact the table files less often, but
// a round must not push the disk below its reserve. A `reserve_bytes` of 0 stands for the node's default.
uint64_t blob_round_bytes(const std::filesystem::space_info& space, uint64_t reserve_bytes);

}  // namespace ringkv
