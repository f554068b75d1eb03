// Rewrites a whole store, so that erased records, index entries and hints no longer take disk space.
#pragma once

#include <cstdint>

#include "ringkv/admin_reports.h"
#include "ringkv/status.h"
#include "storage/engine/engine.h"

namespace ringkv {

// The size of the table files and the write buffers. It is 0 for an engine that keeps no files.
uint64_t stored_bytes(const Engine& engine);

// A rewrite doesn't begin with less free space, because it writes new files before it deletes the old ones.
// The engine sizes its steps to match (rocksdb/rocksdb_sizes.cc). A `disk_bytes` of 0 stands for a large
// disk.
uint64_t rewrite_room_bytes(uint64_t disk_bytes);

// Blocks until it is done: call it on a worker.
Result<CompactReport> compact_store(Engine& engine);

}  // namespace ringkv
