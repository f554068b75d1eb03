// The engine of a real node: RocksDB, one column family for each Family.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>

#include "storage/engine/engine.h"

namespace rocksdb {
class Env;
}  // namespace rocksdb

namespace ringkv {

struct RocksdbOptions {
  std::filesystem::path path;            // the db/ of a data directory; made when missing
  uint64_t memory_bytes = 256ULL << 20;  // block cache and memtables together
  bool may_create = true;                // false: there must be one, else CORRUPTION
  // If this is set, the database lives there and not on disk. Its "disk" is half of the machine's memory.
  std::shared_ptr<rocksdb::Env> memory_env = {};
  uint64_t disk_reserve_bytes = 0;  // as in Options
};

std::shared_ptr<rocksdb::Env> new_rocksdb_memory_env();

// The part of RocksdbOptions::memory_bytes that memtables may take. Flushing them needs as much disk.
uint64_t rocksdb_write_buffer_bytes(uint64_t memory_bytes);

// Opens, and first replays the log. Where the log is damaged or gone, what was written before the damage is
// kept, flushed to table files and synced before this returns, and `log_damage` says which file and where.
// The original of a damaged log stays in damaged/ beside the database.
// CORRUPTION when anything else is damaged, or when the database is gone or has lost its CURRENT file,
// OUT_OF_SPACE, or UNAVAILABLE. Blocks; any thread.
//
// With kSetDamagedAside it first reads every table file, and moves those that are damaged or gone out of the
// database, to damaged/ beside it; everything else stays (storage/rocksdb/rocksdb_set_aside.h). It then reads
// every large value, and erases the keys of those that are damaged or gone (rocksdb_blob_damage.h).
Result<OpenedEngine> open_rocksdb(const RocksdbOptions& options, OpenMode mode = OpenMode::kPlain);

}  // namespace ringkv
