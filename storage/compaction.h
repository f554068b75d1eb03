// Rewrites a whole store, so that erased records, index entries and hints no longer take disk space.
#pragma once

#include <cstdint>

#include "ringkv/admin_reports.h"
#include "ringkv/status.h"
#include "storage/engine/engine.h"

namespace ringkv {

// The size of the table files, the blob files and the write buffers. It is 0 for an engine that keeps no
// files.
uint64_t stored_bytes(const Engine& engine);

// Blocks until it is done: call it on a worker.
Result<CompactReport> compact_store(Engine& engine);

}  // namespace ringkv
