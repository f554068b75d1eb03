// I19: compares the index entries on one disk with its records. It goes by the ring and the state of the
// check on the same disk, so it may be called between any two batches.
#pragma once

#include <optional>

#include "storage/engine/memory_engine.h"
#include "tools/simulation/history/history.h"

namespace ringkv::simulation {

struct EntriesVerdict {
  // A built index lacks an entry or has wrong counts, or an entry is stray although no check is under way.
  std::optional<Violation> violation;
  bool is_damaged = false;  // A file of records or entries can't be read, so nothing was compared.
  bool is_built = false;    // Every index is.
  bool is_checked = false;  // No check is under way either, so the comparison went both ways.
};

EntriesVerdict check_index_entries(const MemoryDisk& disk);

}  // namespace ringkv::simulation
