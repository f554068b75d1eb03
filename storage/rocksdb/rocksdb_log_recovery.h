// Prepares the write-ahead logs of a closed database so that RocksDB replays them up to the first damage.
//
// The steps come in this order, so that a start after kill -9 can repeat them:
//
// 1. The first damaged log and all later ones are kept in damaged/. They may hold acknowledged writes that no
//    other node has.
// 2. LostLog notes how far writes had been synced.
// 3. Each damaged log is cut at its damage.
#pragma once

#include <rocksdb/env.h>

#include <filesystem>
#include <string>
#include <vector>

#include "ringkv/status.h"
#include "storage/rocksdb/rocksdb_engine.h"
#include "storage/rocksdb/rocksdb_log.h"
#include "storage/rocksdb/rocksdb_lost_log.h"
#include "storage/rocksdb/rocksdb_tuning.h"

namespace ringkv {

// One opening of a database. All calls block.
class LogRecovery {
 public:
  // All arguments outlive it.
  LogRecovery(rocksdb::Env& env, const RocksdbOptions& options, const RocksdbTuning& tuning,
              const LostLog& lost_log)
      : env_(env), options_(options), tuning_(tuning), lost_log_(lost_log) {}

  // Call this before RocksDB reads the logs.
  Status prepare();

  // RocksDB's strictest mode has reported corruption. OK means that the database may be opened up to the
  // damage.
  Status on_refused(const rocksdb::Status& refusal);

  // RocksDB has opened the database, so all that the logs held is in table files. Deletes them, and returns
  // which one was damaged and where, for people; empty if none was.
  std::string on_opened();

 private:
  Status read_manifest();
  bool are_tables_intact() const;
  Status keep_and_cut(const std::string& damage);

  rocksdb::Env& env_;
  const RocksdbOptions& options_;
  const RocksdbTuning& tuning_;
  const LostLog& lost_log_;

  std::vector<std::filesystem::path> logs_;  // from before the opening
  LogStart start_;
  std::string identity_;  // RocksDB's, of the database
  JudgedLogs judged_;
  std::string damage_;
  bool refused_ = false;
};

}  // namespace ringkv
