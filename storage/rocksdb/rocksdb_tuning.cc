#include "storage/rocksdb/rocksdb_tuning.h"

#include <rocksdb/filter_policy.h>
#include <rocksdb/listener.h>
#include <rocksdb/table.h>
#include <rocksdb/write_buffer_manager.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "base/text.h"
#include "storage/engine/due_prefixes.h"
#include "storage/rocksdb/rocksdb_bad_sector.h"
#include "storage/rocksdb/rocksdb_erasure_trigger.h"
#include "storage/rocksdb/rocksdb_sizes.h"
#include "storage/rocksdb/token_memtable.h"

namespace ringkv {
namespace {

constexpr uint64_t kMiB = 1ULL << 20;
// Keys are ordered by their hash, so each compaction of level 0 rewrites all of the next level. Twice
// RocksDB's default number of files halves how often that happens.
constexpr int kDataFilesOfLevel0 = 8;
constexpr int kEntryFilesOfLevel0 = 16;
constexpr uint64_t kBlobBytesMin = uint64_t{32} << 10;

std::shared_ptr<rocksdb::TableFactory> table_factory(const std::shared_ptr<rocksdb::Cache>& cache,
                                                     bool has_gets = true) {
  rocksdb::BlockBasedTableOptions table;
  // The newest format that RocksDB 7.8 reads. Later versions default to newer ones, and every build of
  // ringkv must read a data directory's tables.
  table.format_version = 5;
  table.block_cache = cache;
  if (has_gets) table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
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

rocksdb::ColumnFamilyOptions family_options(const RocksdbSizes& sizes,
                                            std::shared_ptr<rocksdb::TableFactory> table) {
  rocksdb::ColumnFamilyOptions family;
  family.write_buffer_size = sizes.memtable_bytes;
  family.target_file_size_base = sizes.table_file_bytes;
  family.max_bytes_for_level_base = sizes.memtable_bytes * kDataFilesOfLevel0;
  family.table_factory = std::move(table);
  family.compression = rocksdb::kLZ4Compression;
  family.level_compaction_dynamic_level_bytes = true;
  family.level0_stop_writes_trigger = 2 * kDataFilesOfLevel0 + kFilesOfFullBacklog;
  family.level0_slowdown_writes_trigger = family.level0_stop_writes_trigger - kFilesFromSlowdownToStop;
  // RocksDB's estimate of pending bytes counts level 0 again for each further level, so a large store passes
  // any fixed limit. A deeper level that falls behind is compacted first, and level 0 then shows the backlog.
  family.soft_pending_compaction_bytes_limit = 0;
  family.hard_pending_compaction_bytes_limit = 0;
  family.max_compaction_bytes = sizes.compaction_bytes;
  family.table_properties_collector_factories = {erasure_trigger()};
  return family;
}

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

rocksdb::DBOptions database_options(rocksdb::Env& env, const RocksdbSizes& sizes) {
  rocksdb::DBOptions database;
  database.env = &env;
  database.create_if_missing = true;
  database.create_missing_column_families = true;
  // With atomic_flush, two flushes at once can hang RocksDB 7.8 after one has failed (its issue 11872).
  database.max_background_flushes = 1;
  database.max_background_compactions = sizes.compaction_threads;
  database.max_subcompactions = 1;  // Each would start a thread, and a failure of that would end the process.
  database.allow_concurrent_memtable_write = false;  // Only the commit thread writes.
  database.listeners = {std::make_shared<NoResuming>()};
  database.max_open_files = sizes.open_files;
  // RocksDB would start 15 threads for each family, although it opens at most 16 files at the start.
  database.max_file_opening_threads = 1;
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
  // The record has passed its checksum. RocksDB 8.1 to 10.8 can write a key type that older ones refuse.
  if (status.IsCorruption() && message.find("VersionEdit: new-file4 entry") != std::string::npos) {
    return unavailable(cat(message,
                           ". A newer RocksDB has probably written this MANIFEST, and the data is intact. ",
                           "Start the node with the build that it last ran, run `kvctl compact`, and restart "
                           "it once with that build"));
  }
  if (status.IsCorruption()) return corruption(std::move(message));
  return unavailable(std::move(message));
}

Status rocksdb_read_failure(const rocksdb::DB& database, const rocksdb::Status& status) {
  const std::filesystem::path path = database.GetName();
  const Status failure = rocksdb_failure("reading", path, judge_io_error(*database.GetEnv(), path, status));
  return status.IsPathNotFound() ? corruption(failure.message()) : failure;
}

uint64_t rocksdb_write_buffer_bytes(uint64_t memory_bytes) {
  return rocksdb_sizes({.memory_bytes = memory_bytes}).write_buffer_bytes;
}

RocksdbTuning tune_rocksdb(rocksdb::Env& env, const RocksdbOptions& options) {
  const RocksdbSizes sizes = rocksdb_sizes(engine_resources(options.path, options.memory_bytes));
  RocksdbTuning tuning;
  // Each has its share for good: where blocks and memtables take memory from each other, the allocator comes
  // to hold the most of both.
  tuning.block_cache = rocksdb::NewLRUCache(sizes.block_cache_bytes, sizes.block_cache_shard_bits);
  tuning.database = database_options(env, sizes);
  tuning.backlog = std::make_shared<BacklogListener>();
  tuning.database.listeners.push_back(tuning.backlog);
  tuning.database.write_buffer_manager =
      std::make_shared<rocksdb::WriteBufferManager>(sizes.write_buffer_bytes);

  const auto family = family_options(sizes, table_factory(tuning.block_cache));
  auto data = family;
  // Most puts look for a key that isn't there. 20 bits for a record of 125 bytes.
  data.memtable_prefix_bloom_size_ratio = 0.02;
  data.memtable_whole_key_filtering = true;
  data.memtable_factory = token_memtable_factory(sizes.memtable_bytes);
  data.level0_file_num_compaction_trigger = kDataFilesOfLevel0;
  // A seek reads a block of each level, whichever keys that holds. So large values lie in files of their own.
  data.enable_blob_files = true;
  data.min_blob_size = kBlobBytesMin;
  data.blob_file_size = sizes.table_file_bytes;
  data.blob_compression_type = data.compression;
  data.blob_cache = tuning.block_cache;
  // Each batch adds a journal entry and erases one. These keys have no token, so they get the smallest index.
  // Its lists still save time, because they compare the first 8 bytes as a number.
  auto digests = family_options(sizes, table_factory(tuning.block_cache, /*has_gets=*/false));
  digests.memtable_factory = token_memtable_factory(0);
  // Each renewal leaves a deletion mark in the sweeper's queue, and the sweeper crosses it only once.
  digests.table_properties_collector_factories = {erasure_trigger(kQueuePrefixes)};
  digests.level0_file_num_compaction_trigger = kDataFilesOfLevel0;
  // The entries of indexes are flushed with the records, so their files of level 0 are small. Each compaction
  // of those rewrites all of the next level, however.
  auto entries = family;
  entries.level0_file_num_compaction_trigger = kEntryFilesOfLevel0;
  entries.level0_stop_writes_trigger = 3 * kEntryFilesOfLevel0;
  entries.level0_slowdown_writes_trigger = entries.level0_stop_writes_trigger - kFilesFromSlowdownToStop;
  tuning.families = {{rocksdb::kDefaultColumnFamilyName, entries},
                     {"data", data},
                     {"digests", digests},
                     {"hints", family},
                     {"meta", family}};
  return tuning;
}

}  // namespace ringkv
