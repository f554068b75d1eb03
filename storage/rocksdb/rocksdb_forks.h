// Keeps a child of fork() away from RocksDB's global state.
//
// RocksDB has process-wide thread pools and a timer thread, which outlive every database. A child inherits
// their bookkeeping but not the threads. Flushes of a new database would never run there, and the static
// destructors that stop those threads would hang in exit().
#pragma once

#include "ringkv/status.h"
#include "storage/rocksdb/rocksdb_engine.h"

namespace ringkv {

// Returns FORBIDDEN if this process descends, by fork() alone, from one that had used RocksDB.
Status check_may_use_rocksdb();
// After that check, it notes that this process uses RocksDB from now on.
Status claim_rocksdb_for_this_process();

// Like open_rocksdb(), after a successful claim. From then on, exit() in a child of this process flushes the
// standard streams and ends before it reaches RocksDB's destructors. That also skips the exit handlers which
// the program registered earlier.
Result<OpenedEngine> open_rocksdb_fork_safe(const RocksdbOptions& options, OpenMode mode);

}  // namespace ringkv
