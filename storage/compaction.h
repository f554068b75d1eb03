// Rewrites a whole store, so that erased records, index entries and hints no longer take disk space.
#pragma once

#include <cstdint>
#include <string>

#include "ringkv/admin_reports.h"
#include "ringkv/status.h"
#include "storage/engine/engine.h"

namespace ringkv {

// The size of the table files and the write buffers. It is 0 for an engine that keeps no files.
uint64_t stored_bytes(const Engine& engine);

// Keys have at most 16 bytes of ids and tokens before a bucket's name, which is ASCII. An index entry begins
// with a byte below 0x80.
inline std::string above_all_keys() { return std::string(32, '\xff'); }

// Blocks until it is done: call it on a worker.
Result<CompactReport> compact_store(Engine& engine);

}  // namespace ringkv
