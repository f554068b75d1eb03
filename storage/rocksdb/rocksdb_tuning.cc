#include "storage/rocksdb/rocksdb_tuning.h"

#include <rocksdb/filter_policy.h>
#include <rocksdb/listener.h>
#include <rocksdb/table.h>
#include <rocksdb/utilities/table_properties_collectors.h>
#include <rocksdb/write_buffer_manager.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "base/text.h"
#include "storage/rocksdb/rocksdb_bad_sector.h"

namespace ringkv {
namespace {

constexpr uint64_t kMiB = 1ULL << 20;
constexpr uint64_t kMemtableBytesMin = 8 * kMiB;
// Below 32 MiB flushes cost a third of all puts; above 64 MiB nothing is gained.
constexpr uint64_t kMemtableBytesMax = 64 * kMiB;
constexpr int kBackgroundNiceness = 5;

std::shared_ptr<rocksdb::TableFactory> table_factory(const std::shared_ptr<rocksdb::Cache>& cache) {
  rocksdb::BlockBasedTableOptions table;
  // The newest format that RocksDB 7.8 reads. Later versions default to newer ones, and a data directory must
  // open in every build of ringkv.
  table.format_version = 5;
  table.block_cache = cache;
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  table.whole_key_filtering = true;
  // Indexes and filters count under the memory budget like everything else.
  table.cache_index_and_filter_blocks = true;
  table.cache_index_and_filter_blocks_with_high_priority = true;
  table.pin_l0_filter_and_index_blocks_in_cache = true;
  // In pieces of a block each: once they outgrow the cache, a get would else read a whole file's filter and
  // index, and take ten times as long.
  table.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
  table.partition_filters = true;
  return std::shared_ptr<rocksdb::TableFactory>(rocksdb::NewBlockBasedTableFactory(table));
}

rocksdb::ColumnFamilyOptions family_options(uint64_t memtable_bytes,
                                            std::shared_ptr<rocksdb::TableFactory> table) {
  rocksdb::ColumnFamilyOptions family;
  family.write_buffer_size = memtable_bytes;
  family.table_factory = std::move(table);
  family.compression = rocksdb::kLZ4Compression;
  family.level_compaction_dynamic_level_bytes = true;
  family.max_compaction_bytes =
      512 * kMiB;  // old and new files stand side by side: half of a large disk's reserve
  // Erasures are small, and never fill a level: what they have erased would keep its disk, and every walk
  // would cross it, until as much has been written again.
  constexpr size_t kEntries = 20'000;
  family.table_properties_collector_factories = {
      rocksdb::NewCompactOnDeletionCollectorFactory(kEntries, kEntries / 2)};
  return family;
}

// Threads that flush and compact give way to those that serve: on a small machine that halves the p99 of
// puts. Only a little: at RocksDB's own low priority (nice 19), and at 10, flushes fall behind a full load,
// and writes stop for them.
class GivingWay final : public rocksdb::EventListener {
 public:
  void OnFlushBegin(rocksdb::DB*, const rocksdb::FlushJobInfo&) override { give_way(); }
  void OnCompactionBegin(rocksdb::DB*, const rocksdb::CompactionJobInfo&) override { give_way(); }

 private:
  // Linux has a nice value for each thread. Where it can't be set, the thread goes on as it was.
  static void give_way() { [[maybe_unused]] thread_local const int once = ::nice(kBackgroundNiceness); }
};

// After ENOSPC, RocksDB resumes by itself whatever max_bgerror_resume_count says. We allow that only after a
// compaction has failed, which is a soft error and stops no write. RocksDB then holds compactions back until
// they fit; otherwise it would try again every second, and fill the disk each time.
class NoResuming final : public rocksdb::EventListener {
 public:
  // The recovery from a soft error would also clear a later hard one, but never a fatal one.
  void OnBackgroundError(rocksdb::BackgroundErrorReason, rocksdb::Status* error) override {
    if (error->severity() == rocksdb::Status::kHardError)
      *error = rocksdb::Status(*error, rocksdb::Status::kFatalError);
  }
  void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason, rocksdb::Status error, bool* resumes) override {
    *resumes = error.severity() == rocksdb::Status::kSoftError;
  }
};

uint64_t memtable_bytes_of(uint64_t memory_bytes) {
  return std::clamp(memory_bytes / 8 * 3, kMemtableBytesMin, kMemtableBytesMax);
}

rocksdb::DBOptions database_options(rocksdb::Env& env) {
  rocksdb::DBOptions database;
  database.env = &env;
  database.create_if_missing = true;
  database.create_missing_column_families = true;
  database.max_background_jobs = 2;
  database.listeners = {std::make_shared<GivingWay>(), std::make_shared<NoResuming>()};
  database.max_open_files = 512;
  database.bytes_per_sync = kMiB;
  // All families leave the log together. Otherwise a rarely flushed family keeps an old log alive, and damage
  // in it would lie behind what the other families have in table files: RocksDB could not open at all.
  database.atomic_flush = true;
  // A failure fences the store, which is then reopened: nothing may heal behind its back.
  database.max_bgerror_resume_count = 0;
  // The log's sync marks are recognised by it (rocksdb_lost_log.h); its own file has no checksum.
  database.write_dbid_to_manifest = true;
  // Damage is told from a torn end reliably only in a plain log (rocksdb_log.h), whatever the defaults
  // become.
  database.wal_compression = rocksdb::kNoCompression;
  database.recycle_log_file_num = 0;
  database.track_and_verify_wals_in_manifest = false;
  database.max_log_file_size = kMiB;
  database.keep_log_file_num = 3;
  database.max_manifest_file_size = 16 * kMiB;
  database.stats_dump_period_sec = 0;
  database.stats_persist_period_sec = 0;
  return database;
}

}  // namespace

// RocksDB has no code for an exceeded quota, and passes some errors on as text only.
bool is_out_of_space(const rocksdb::Status& status) {
  if (status.ok()) return false;
  const std::string text = status.ToString();
  const auto names = [&text](int error) { return text.find(std::strerror(error)) != std::string::npos; };
  return status.IsNoSpace() || names(ENOSPC) || names(EDQUOT);
}

Status rocksdb_failure(std::string_view what, const std::filesystem::path& path,
                       const rocksdb::Status& status) {
  std::string message = cat(what, " ", path.string(), ": ", status.ToString());
  if (is_out_of_space(status)) return out_of_space(std::move(message));
  if (status.IsCorruption()) return corruption(std::move(message));
  return unavailable(std::move(message));
}

Status rocksdb_read_failure(const rocksdb::DB& database, const rocksdb::Status& status) {
  const std::filesystem::path path = database.GetName();
  const Status failure = rocksdb_failure("reading", path, judge_io_error(*database.GetEnv(), path, status));
  return status.IsPathNotFound() ? corruption(failure.message()) : failure;
}

// One memtable fills while another is flushed.
uint64_t rocksdb_write_buffer_bytes(uint64_t memory_bytes) { return memtable_bytes_of(memory_bytes) * 3 / 2; }

RocksdbTuning tune_rocksdb(rocksdb::Env& env, const RocksdbOptions& options) {
  const uint64_t memtable_bytes = memtable_bytes_of(options.memory_bytes);
  RocksdbTuning tuning;
  // Each has its share for good: where blocks and memtables take memory from each other, the allocator comes
  // to hold the most of both.
  const uint64_t write_bytes = rocksdb_write_buffer_bytes(options.memory_bytes);
  constexpr int kShardBits = 2;  // for few readers
  tuning.block_cache =
      rocksdb::NewLRUCache(std::max(options.memory_bytes, 2 * kMemtableBytesMin) - write_bytes, kShardBits);
  tuning.database = database_options(env);
  tuning.database.write_buffer_manager = std::make_shared<rocksdb::WriteBufferManager>(write_bytes);

  const auto family = family_options(memtable_bytes, table_factory(tuning.block_cache));
  auto data = family;
  // Most puts look for a key that isn't there. 20 bits for a record of 125 bytes.
  data.memtable_prefix_bloom_size_ratio = 0.02;
  data.memtable_whole_key_filtering = true;
  tuning.families = {{rocksdb::kDefaultColumnFamilyName, family},
                     {"data", data},
                     {"digests", family},
                     {"hints", family},
                     {"meta", family}};
  return tuning;
}

}  // namespace ringkv
