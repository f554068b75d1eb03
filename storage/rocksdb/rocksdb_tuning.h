// How RocksDB is set up for our load: small records, written in many places at once, read back by key,
// streamed by partition.
#pragma once

#include <rocksdb/cache.h>
#include <rocksdb/db.h>
#include <rocksdb/options.h>

#include <memory>
#include <vector>

#include "storage/rocksdb/rocksdb_backlog.h"
#include "storage/rocksdb/rocksdb_engine.h"

namespace ringkv {

struct RocksdbTuning {
  std::shared_ptr<rocksdb::Cache> block_cache;
  std::shared_ptr<BacklogListener> backlog;
  rocksdb::DBOptions database;
  // In the order of position_of_family().
  std::vector<rocksdb::ColumnFamilyDescriptor> families;
};

// Family::kIndexes is RocksDB's own family "default", which comes first. Every store has that one already, so
// an older release can open a store until it has an index.
constexpr size_t position_of_family(Family family) { return (static_cast<size_t>(family) + 1) % kFamilies; }
constexpr Family family_at_position(size_t position) {
  return static_cast<Family>((position + kFamilies - 1) % kFamilies);
}

bool is_out_of_space(const rocksdb::Status& status);

// The reason is RocksDB's own; it names the table file where a block is damaged.
Status rocksdb_failure(std::string_view what, const std::filesystem::path& path,
                       const rocksdb::Status& status);

// A table or blob file that is gone is damage too: most are opened when they are first read.
Status rocksdb_read_failure(const rocksdb::DB& database, const rocksdb::Status& status);

RocksdbTuning tune_rocksdb(rocksdb::Env& env, const RocksdbOptions& options);

// Nobody could read a text log in memory, and writing it would slow the open down.
class SilentRocksdbLogger final : public rocksdb::Logger {
 public:
  void Logv(const char*, va_list) override {}
  void Logv(rocksdb::InfoLogLevel, const char*, va_list) override {}
};

}  // namespace ringkv
