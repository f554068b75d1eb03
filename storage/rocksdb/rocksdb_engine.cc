#include "storage/rocksdb/rocksdb_engine.h"

#include <rocksdb/convenience.h>
#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <optional>
#include <utility>

#include "base/text.h"
#include "storage/engine/lost_ranges.h"
#include "storage/engine/pinned_engine.h"
#include "storage/rocksdb/rocksdb_bad_sector.h"
#include "storage/rocksdb/rocksdb_blob_damage.h"
#include "storage/rocksdb/rocksdb_blob_rewrite.h"
#include "storage/rocksdb/rocksdb_cursor.h"
#include "storage/rocksdb/rocksdb_failed_open.h"
#include "storage/rocksdb/rocksdb_file_mark.h"
#include "storage/rocksdb/rocksdb_log.h"
#include "storage/rocksdb/rocksdb_log_recovery.h"
#include "storage/rocksdb/rocksdb_lost_log.h"
#include "storage/rocksdb/rocksdb_newer_tables.h"
#include "storage/rocksdb/rocksdb_open.h"
#include "storage/rocksdb/rocksdb_set_aside.h"
#include "storage/rocksdb/rocksdb_sizes.h"
#include "storage/rocksdb/rocksdb_stray_blobs.h"
#include "storage/rocksdb/rocksdb_threads.h"
#include "storage/rocksdb/rocksdb_tuning.h"
#include "storage/rocksdb/rocksdb_versions.h"
#include "storage/rocksdb/rocksdb_write_guard.h"

namespace ringkv {
namespace {

using Handles = std::vector<rocksdb::ColumnFamilyHandle*>;

rocksdb::Slice slice(std::string_view bytes) { return {bytes.data(), bytes.size()}; }

// A database that is open, and the handles that must go before it. Its first family is RocksDB's own.
struct OpenDatabase {
  OpenDatabase() = default;
  OpenDatabase(OpenDatabase&& other) noexcept
      : database(std::move(other.database)), handles(std::exchange(other.handles, {})) {}
  OpenDatabase& operator=(OpenDatabase&&) = delete;
  ~OpenDatabase() {
    for (rocksdb::ColumnFamilyHandle* handle : handles) database->DestroyColumnFamilyHandle(handle);
  }

  std::unique_ptr<rocksdb::DB> database;
  Handles handles;
};

class RocksdbBatch final : public Batch {
 public:
  explicit RocksdbBatch(const Handles& handles) : handles_(handles) {}

  void put(Family family, std::string_view key, std::string_view value) override {
    keep(batch_.Put(handle(family), slice(key), slice(value)));
  }
  void erase(Family family, std::string_view key) override {
    keep(batch_.Delete(handle(family), slice(key)));
  }
  void erase_range(Family family, std::string_view lower, std::string_view upper) override {
    keep(batch_.DeleteRange(handle(family), slice(lower), slice(upper)));
  }
  size_t bytes() const override { return empty() ? 0 : batch_.GetDataSize(); }  // not its header alone
  bool empty() const override { return batch_.Count() == 0; }

  // Why the batch does not hold all that was put: it grew past RocksDB's limit of 4 GiB.
  const rocksdb::Status& status() const { return status_; }
  rocksdb::WriteBatch& contents() { return batch_; }
  void clear() {
    batch_.Clear();
    status_ = rocksdb::Status::OK();
  }

 private:
  rocksdb::ColumnFamilyHandle* handle(Family family) const { return handles_[position_of_family(family)]; }
  void keep(const rocksdb::Status& status) {
    if (!status.ok() && status_.ok()) status_ = status;
  }

  const Handles& handles_;
  rocksdb::WriteBatch batch_;
  rocksdb::Status status_;
};

class RocksdbEngine final : public Engine {
 public:
  RocksdbEngine(const RocksdbOptions& options, std::shared_ptr<rocksdb::Env> env, OpenDatabase open,
                const RocksdbTuning& tuning, std::shared_ptr<FileActivity> activity)
      : path_(options.path),
        is_in_memory_(options.memory_env != nullptr),
        disk_reserve_bytes_(options.disk_reserve_bytes),
        env_(std::move(env)),
        block_cache_(tuning.block_cache),
        backlog_(tuning.backlog),
        activity_(std::move(activity)),
        memtable_bytes_(tuning.families.front().options.write_buffer_size),
        open_(std::move(open)),
        synced_up_to_(open_.database->GetLatestSequenceNumber()) {
    open_.database->GetDbIdentity(identity_);
    backlog_->attach(*open_.database, open_.handles);
  }
  ~RocksdbEngine() override { backlog_->detach(); }

  std::unique_ptr<Batch> new_batch() override { return std::make_unique<RocksdbBatch>(open_.handles); }

  Status write(Batch& batch, bool sync) override {
    rocksdb::WriteOptions options;
    options.sync = sync;
    return write_with(options, batch).value_or(Status());  // It always has a result without no_slowdown.
  }

  std::optional<Status> write_unless_stalled(Batch& batch, bool sync) override {
    rocksdb::WriteOptions options;
    options.sync = sync;
    options.no_slowdown = true;
    return write_with(options, batch);
  }

  Result<Lookup> get(Family family, std::string_view key, std::string& value) override {
    return look_up(rocksdb::ReadOptions(), family, key, value);
  }

  // Keys lie by their hash: the rest of a block is of no use to who reads one, and each block that is kept
  // pushes another out. Some are kept nevertheless, and so the pieces of indexes, and large records that are
  // read often.
  Result<Lookup> get_in_passing(Family family, std::string_view key, std::string& value) override {
    constexpr unsigned kKeptOneIn = 16;
    rocksdb::ReadOptions options;
    options.fill_cache = gets_in_passing_++ % kKeptOneIn == 0;
    return look_up(options, family, key, value);
  }

  Result<Lookup> get_cached(Family family, std::string_view key, std::string& value) override {
    rocksdb::ReadOptions options;
    options.read_tier = rocksdb::kBlockCacheTier;
    // For the pieces of an index RocksDB 7.8 forgets the tier; not the deadline, which it looks at before
    // each read.
    options.deadline = std::chrono::microseconds(1);
    value.clear();
    Result<Lookup> found = look_up(options, family, key, value);
    // Of a table file that it hasn't open, RocksDB says OK without a value: "it may be there". It opens 16 at
    // the start, and closes those above max_open_files.
    if (found.ok() && *found == Lookup::kFound && value.empty()) return Lookup::kWouldBlock;
    return found;
  }

  std::unique_ptr<Cursor> seek(Family family, std::string_view lower, std::string_view upper) override {
    return open_cursor(family, {.lower = lower, .upper = upper});
  }
  std::unique_ptr<Cursor> seek_forward(Family family, std::string_view lower, std::string_view upper,
                                       Caching caching) override {
    return open_cursor(
        family,
        {.lower = lower, .upper = upper, .caching = caching, .reads_ahead = caching == Caching::kOff});
  }
  std::unique_ptr<Cursor> seek_back(Family family, std::string_view lower, std::string_view upper,
                                    Caching caching) override {
    return open_cursor(family, {.lower = lower, .upper = upper, .reverse = true, .caching = caching});
  }

  std::unique_ptr<Engine> pin() override { return std::make_unique<Pin>(*this); }

  Status flush() override {
    if (failed_) return fenced();
    return checked("flushing", flush_all());
  }

  // Range tombstones in memory would be merged into nothing.
  Status reclaim(Family family, std::string_view lower, std::string_view upper) override {
    rocksdb::Status status = flush_all();
    BlobRewrite blobs(*open_.database, handle(family));
    rocksdb::CompactRangeOptions options;
    options.canceled = &reclaiming_stopped_;
    options.exclusive_manual_compaction = false;
    options.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
    const rocksdb::Slice first = slice(lower), end = slice(upper);
    if (status.ok()) status = open_.database->CompactRange(options, handle(family), &first, &end);
    const bool is_whole_family = lower.empty() && upper >= above_all_keys();
    if (status.ok() && (is_whole_family || blobs.is_worthwhile()))
      status = blobs.run(options, [this] { return blob_round_bytes(space(), disk_reserve_bytes_); });
    if (status.IsIncomplete() || status.IsShutdownInProgress())
      return unavailable("the compaction was stopped, because the store is closing");
    return status.ok() ? Status() : rocksdb_failure("compacting", path_, status);
  }

  void stop_reclaiming() override { reclaiming_stopped_ = true; }
  void end_compactions() override { rocksdb::CancelAllBackgroundWork(open_.database.get(), /*wait=*/false); }

  uint64_t disk_free_bytes() const override { return space().available; }
  uint64_t disk_size_bytes() const override { return space().capacity; }

  Status check_files() const override {
    return directory_.is_displaced() ? unavailable(directory_.complaint()) : Status();
  }

  EngineLoad load() const override {
    return {backlog_->percent(), memtable_bytes_, activity_->table_writes, activity_->log_writes > 0,
            activity_->table_reads};
  }

  std::map<std::string, uint64_t> statistics() const override {
    using Properties = rocksdb::DB::Properties;
    static const std::pair<const char*, const std::string&> kSums[] = {
        {"memtable_bytes", Properties::kCurSizeAllMemTables},
        {"table_bytes", Properties::kLiveSstFilesSize},
        {"blob_bytes", Properties::kLiveBlobFileSize},
        {"blob_garbage_bytes", Properties::kLiveBlobFileGarbageSize},
        {"flush_pending", Properties::kMemTableFlushPending},
        {"compaction_pending", Properties::kCompactionPending},
        {"compaction_pending_bytes", Properties::kEstimatePendingCompactionBytes}};
    static const std::pair<const char*, const std::string&> kWholeDatabase[] = {
        {"flushes_running", Properties::kNumRunningFlushes},
        {"compactions_running", Properties::kNumRunningCompactions},
        {"background_errors", Properties::kBackgroundErrors},
        {"write_stopped", Properties::kIsWriteStopped},
        {"write_delayed_bytes_per_second", Properties::kActualDelayedWriteRate}};

    std::map<std::string, uint64_t> figures = {{"block_cache_bytes", block_cache_->GetUsage()}};
    for (const auto& [name, property] : kSums) {
      open_.database->GetAggregatedIntProperty(property, &figures[name]);
    }
    open_.database->GetIntProperty(handle(Family::kIndexes), Properties::kLiveSstFilesSize,
                                   &figures["index_table_bytes"]);
    open_.database->GetIntProperty(handle(Family::kHints), Properties::kLiveSstFilesSize,
                                   &figures["hint_table_bytes"]);
    for (const auto& [name, property] : kWholeDatabase) {
      open_.database->GetIntProperty(property, &figures[name]);
    }
    return figures;
  }

 private:
  class Pin final : public PinnedEngine {
   public:
    explicit Pin(RocksdbEngine& engine) : engine_(engine), snapshot_(engine.open_.database.get()) {}

    std::unique_ptr<Batch> new_batch() override { return engine_.new_batch(); }
    Result<Lookup> get(Family family, std::string_view key, std::string& value) override {
      rocksdb::ReadOptions options;
      options.snapshot = snapshot_.snapshot();
      return engine_.look_up(options, family, key, value);
    }
    std::unique_ptr<Cursor> seek(Family family, std::string_view lower, std::string_view upper) override {
      return engine_.open_cursor(family, {.lower = lower, .upper = upper, .snapshot = snapshot_.snapshot()});
    }
    std::unique_ptr<Cursor> seek_forward(Family family, std::string_view lower, std::string_view upper,
                                         Caching caching) override {
      return engine_.open_cursor(family, {.lower = lower,
                                          .upper = upper,
                                          .snapshot = snapshot_.snapshot(),
                                          .reads_ahead = caching == Caching::kOff});
    }
    std::unique_ptr<Cursor> seek_back(Family family, std::string_view lower, std::string_view upper,
                                      Caching caching) override {
      return engine_.open_cursor(family, {lower, upper, /*reverse=*/true, caching, snapshot_.snapshot()});
    }

   private:
    RocksdbEngine& engine_;
    rocksdb::ManagedSnapshot snapshot_;
  };

  rocksdb::ColumnFamilyHandle* handle(Family family) const {
    return open_.handles[position_of_family(family)];
  }

  // A batch that is written after a stall has two sync marks, and both are true.
  std::optional<Status> write_with(const rocksdb::WriteOptions& options, Batch& batch) {
    if (failed_) return fenced();
    auto& own = static_cast<RocksdbBatch&>(batch);
    own.contents().PutLogData(sync_mark(synced_up_to_, identity_));
    if (own.contents().HasDeleteRange()) ++erasures_.begun;
    const rocksdb::Status status =
        own.status().ok() ? open_.database->Write(options, &own.contents()) : own.status();
    erasures_.written = erasures_.begun.load();
    if (options.no_slowdown && status.IsIncomplete()) return std::nullopt;
    own.clear();
    if (options.sync && status.ok()) synced_up_to_ = open_.database->GetLatestSequenceNumber();
    return checked("writing", status);
  }

  std::unique_ptr<Cursor> open_cursor(Family family, const RocksdbCursor::Walk& walk) {
    return std::make_unique<RocksdbCursor>(RocksdbCursor::Source{*open_.database, handle(family), erasures_},
                                           walk);
  }

  // A family that alone is ahead of the log makes damage there fatal.
  rocksdb::Status flush_all() {
    const uint64_t written = erasures_.written;
    rocksdb::Status status = open_.database->Flush(rocksdb::FlushOptions(), open_.handles);
    if (status.ok()) erasures_.flushed = written;
    return status;
  }

  Result<Lookup> look_up(const rocksdb::ReadOptions& options, Family family, std::string_view key,
                         std::string& value) {
    const rocksdb::Status status = open_.database->Get(options, handle(family), slice(key), &value);
    if (status.ok()) return Lookup::kFound;
    if (status.IsNotFound()) return Lookup::kAbsent;
    if (status.IsIncomplete() || status.IsTimedOut()) return Lookup::kWouldBlock;
    return rocksdb_read_failure(*open_.database, status);
  }

  Status checked(std::string_view what, const rocksdb::Status& status) {
    if (status.ok()) return {};
    failed_ = rocksdb_failure(what, path_, judge_io_error(*open_.database->GetEnv(), path_, status));
    return *failed_;
  }

  Status fenced() const {
    return unavailable(
        cat("nothing is written to ", path_.string(),
            " until it has been opened again, because of an earlier failure: ", failed_->message()));
  }

  std::filesystem::space_info memory_space() const {
    static const auto capacity =
        static_cast<uint64_t>(::sysconf(_SC_PHYS_PAGES) / 2 * ::sysconf(_SC_PAGESIZE));
    uint64_t tables = 0, blobs = 0;
    open_.database->GetAggregatedIntProperty(rocksdb::DB::Properties::kTotalSstFilesSize, &tables);
    open_.database->GetAggregatedIntProperty(rocksdb::DB::Properties::kTotalBlobFileSize, &blobs);
    const uint64_t left = capacity - std::min(capacity, tables + blobs);
    return {.capacity = capacity, .free = left, .available = left};
  }

  std::filesystem::space_info space() const {
    if (is_in_memory_) return memory_space();
    std::error_code error;
    const std::filesystem::space_info info = std::filesystem::space(path_, error);
    return error ? std::filesystem::space_info{} : info;
  }

  const std::filesystem::path path_;
  const FileMark directory_{path_};
  const bool is_in_memory_;
  const uint64_t disk_reserve_bytes_;
  const std::shared_ptr<rocksdb::Env> env_;  // must outlive the database
  const std::shared_ptr<rocksdb::Cache> block_cache_;
  const std::shared_ptr<BacklogListener> backlog_;
  const std::shared_ptr<FileActivity> activity_;
  const uint64_t memtable_bytes_;
  const OpenDatabase open_;
  std::string identity_;  // RocksDB's, of the database
  std::atomic<bool> reclaiming_stopped_ = false;
  std::atomic<unsigned> gets_in_passing_ = 0;
  RangeErasures erasures_;
  // Writing thread:
  uint64_t synced_up_to_;         // sequence number; what opening found is in table files
  std::optional<Status> failed_;  // the first failure to write
};

rocksdb::Status open_database(const RocksdbOptions& options, const RocksdbTuning& tuning,
                              rocksdb::WALRecoveryMode mode, OpenDatabase& open) {
  rocksdb::DBOptions database_options = tuning.database;
  database_options.wal_recovery_mode = mode;
  const FailedOpenCleanup cleanup(*database_options.env, options.path);
  const rocksdb::Status status = rocksdb::DB::Open(database_options, options.path.string(), tuning.families,
                                                   &open.handles, OpenedInto(open.database).argument());
  if (is_out_of_space(status)) cleanup.remove_new_files();
  return status;
}

// A database without CURRENT is none to RocksDB: it would make a new one and delete the files of the old.
Status check_presence(const RocksdbOptions& options) {
  std::error_code error;
  if (std::filesystem::exists(options.path / "CURRENT", error)) return {};
  bool remains = !options.may_create;
  for (std::filesystem::directory_iterator entry(options.path, error), end; entry != end;
       entry.increment(error)) {
    const std::string extension = entry->path().extension().string();
    remains = remains || extension == ".sst" || extension == ".blob" || extension == ".log";
  }
  if (error && error != std::errc::no_such_file_or_directory)
    return unavailable(cat("listing ", options.path.string(), ": ", error.message()));
  if (!remains) return {};
  return corruption(cat("opening ", options.path.string(),
                        ": its CURRENT file is gone, and with it the data: restore ",
                        options.path.parent_path().string(), " from a copy, or move it away to start empty"));
}

// Files in memory are never damaged, so nothing is checked or set aside.
Result<OpenedEngine> open_in_memory_env(const RocksdbOptions& options) {
  const auto activity = std::make_shared<FileActivity>();
  const auto env = std::make_shared<ThreadedEnv>(guard_writes(*options.memory_env, "", activity));
  RocksdbTuning tuning = tune_rocksdb(*env, options);
  tuning.database.info_log = std::make_shared<SilentRocksdbLogger>();
  if (Status status = env->start(tuning.database); !status.ok()) return status;
  OpenDatabase open;
  const rocksdb::Status status =
      open_database(options, tuning, rocksdb::WALRecoveryMode::kAbsoluteConsistency, open);
  if (!status.ok()) return rocksdb_failure("opening", options.path, status);
  return OpenedEngine{
      std::make_unique<RocksdbEngine>(options, env, std::move(open), tuning, activity), {}, {}};
}

}  // namespace

std::shared_ptr<rocksdb::Env> new_rocksdb_memory_env() {
  return std::shared_ptr<rocksdb::Env>(rocksdb::NewMemEnv(rocksdb::Env::Default()));
}

Result<OpenedEngine> open_rocksdb_on(rocksdb::Env& env, const RocksdbOptions& options, OpenMode mode) {
  if (Status status = check_presence(options); !status.ok()) return status;
  if (Status status = check_manifest(env, options.path); !status.ok()) return status;
  if (Status status = check_table_formats(env, options.path); !status.ok()) return status;
  const auto activity = std::make_shared<FileActivity>();
  const auto guarded_env = std::make_shared<ThreadedEnv>(guard_writes(env, options.path, activity));
  const RocksdbTuning tuning = tune_rocksdb(*guarded_env, options);
  if (Status status = guarded_env->start(tuning.database); !status.ok()) return status;
  const LostLog lost_log(env, options.path);
  LogRecovery logs(env, options, tuning, lost_log);
  if (Status status = logs.prepare(); !status.ok()) return status;
  SetAside set_aside(env, options.path, tuning);
  const Result<LostRanges> found = set_aside.run(mode);
  if (!found.ok()) return found.status();
  StrayBlobFiles stray_blobs(env, options.path);
  OpenDatabase open;
  // The strictest mode refuses torn tails too, so that nothing RocksDB would tolerate goes by unseen.
  rocksdb::Status status =
      open_database(options, tuning, rocksdb::WALRecoveryMode::kAbsoluteConsistency, open);
  if (status.IsCorruption()) {
    if (Status kept = logs.on_refused(status); !kept.ok()) return kept;
    status = open_database(options, tuning, rocksdb::WALRecoveryMode::kPointInTimeRecovery, open);
  }
  if (!status.ok())
    return rocksdb_failure("opening", options.path, judge_io_error(env, options.path, status));
  const Result<std::string> lost_by_log = lost_log.damage_of(*open.database);
  if (!lost_by_log.ok()) return lost_by_log.status();
  rocksdb::DB& database = *open.database;
  rocksdb::ColumnFamilyHandle* records = open.handles[position_of_family(Family::kData)];
  stray_blobs.remove(database, records);
  auto engine = std::make_unique<RocksdbEngine>(options, guarded_env, std::move(open), tuning, activity);
  std::string damage = logs.on_opened();
  if (!lost_by_log->empty()) damage = *lost_by_log;
  if (!damage.empty()) {
    const Status flushed = engine->flush();
    if (!flushed.ok()) return flushed;
  }
  if (Status remembered = remember_lost_log(*engine, *lost_by_log); !remembered.ok()) return remembered;
  if (Status forgotten = lost_log.on_remembered(); !forgotten.ok()) return forgotten;
  BlobDamage blob_damage(env, database, records);
  Result<LostRanges> lost = blob_damage.find(mode);
  if (!lost.ok()) return lost.status();
  lost->insert(lost->begin(), found->begin(), found->end());
  lost = remember_lost_ranges(*engine, *lost);
  if (!lost.ok()) return lost.status();
  if (Status remembered = set_aside.on_remembered(); !remembered.ok()) return remembered;
  if (Status removed = blob_damage.remove(*engine); !removed.ok()) return removed;
  return OpenedEngine{std::move(engine), std::move(damage), *std::move(lost)};
}

Result<OpenedEngine> open_rocksdb(const RocksdbOptions& options, OpenMode mode) {
  if (options.memory_env) return open_in_memory_env(options);
  return open_rocksdb_on(*rocksdb::Env::Default(), options, mode);
}

}  // namespace ringkv
