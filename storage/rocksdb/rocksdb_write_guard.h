// Keeps a failed write from aborting the process.
//
// RocksDB 7.8 asserts that no file is written to after its first error, and Debian builds it with assertions.
// RocksDB breaks that rule itself in three places:
//
// - It ignores errors of its text log, db/LOG, and writes the next line. The guard drops those lines instead.
// - The commit thread and the flush thread both sync a closed write-ahead log, one after the other. The guard
//   hides an error there, and fails every later append or sync of the current log with it. So no write that
//   depends on the failed sync succeeds.
// - It can't cope with a new write-ahead log that can't be created. The guard gives it a file whose appends
//   and syncs fail instead.
//
// The sync of a write-ahead log fails if the log has lost its name, because no later start could find it. No
// file is created, renamed or deleted once the name of the directory leads elsewhere.
//
// The guard also limits the space that a write-ahead log allocates in advance. RocksDB would take a whole
// memtable's size for each new log, just when a flush needs the disk reserve. Table and blob files allocate
// nothing in advance. With RocksDB 7, no OPTIONS file is written.
#pragma once

#include <rocksdb/env.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>

namespace ringkv {

// The guard counts the calls that pass through it.
struct FileActivity {
  std::atomic<uint64_t> table_writes = 0;  // that have ended
  std::atomic<uint32_t> log_writes = 0;    // that are under way, including syncs
  std::atomic<uint64_t> table_reads = 0;   // as in EngineLoad
};

// Returns an environment for one opening of one database. It uses the file system of `env`, reads ahead for
// walks (rocksdb_read_ahead.h), and refuses reads of blob files on request (rocksdb_blob_gate.h).
std::shared_ptr<rocksdb::Env> guard_writes(
    rocksdb::Env& env, const std::string& directory = "",
    std::shared_ptr<FileActivity> activity = std::make_shared<FileActivity>());

}  // namespace ringkv
