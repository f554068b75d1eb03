// Starts RocksDB's threads at a moment when a failure can be reported.
//
// RocksDB starts them on demand, and throws if the system has none to spare. On one of its own threads, that
// exception would end the process. During an open, it would leak the database and its lock. The threads are
// shared by all databases of the process, and last until it ends.
#pragma once

#include <rocksdb/options.h>

#include "ringkv/status.h"

namespace ringkv {

// Call it before a database is opened with these options. Returns UNAVAILABLE if a thread can't be started.
Status start_rocksdb_threads(const rocksdb::DBOptions& options);

}  // namespace ringkv
