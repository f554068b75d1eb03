#include "storage/rocksdb/rocksdb_log_recovery.h"

#include <rocksdb/db.h>
#include <rocksdb/file_system.h>

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "base/text.h"
#include "storage/rocksdb/rocksdb_durable_files.h"
#include "storage/rocksdb/rocksdb_versions.h"

namespace ringkv {
namespace {

class LogHidingFileSystem final : public rocksdb::FileSystemWrapper {
 public:
  using FileSystemWrapper::FileSystemWrapper;
  const char* Name() const override { return "LogHidingFileSystem"; }

  rocksdb::IOStatus GetChildren(const std::string& directory, const rocksdb::IOOptions& options,
                                std::vector<std::string>* names, rocksdb::IODebugContext* context) override {
    rocksdb::IOStatus status = target()->GetChildren(directory, options, names, context);
    std::erase_if(*names, [](const std::string& name) { return name.ends_with(".log"); });
    return status;
  }
};

// The database as its MANIFEST and table files describe it: read-only, and without what the logs hold.
class FlushedDatabase {
 public:
  FlushedDatabase(rocksdb::DBOptions options, const std::filesystem::path& path,
                  const std::vector<rocksdb::ColumnFamilyDescriptor>& families)
      : env_(rocksdb::NewCompositeEnv(std::make_shared<LogHidingFileSystem>(options.env->GetFileSystem()))) {
    options.env = env_.get();
    options.create_if_missing = false;
    options.create_missing_column_families = false;
    std::vector<rocksdb::ColumnFamilyHandle*> handles;
    status_ =
        rocksdb::DB::OpenForReadOnly(options, path, families, &handles, OpenedInto(database_).argument());
    for (rocksdb::ColumnFamilyHandle* handle : handles) database_->DestroyColumnFamilyHandle(handle);
  }

  const rocksdb::Status& status() const { return status_; }
  rocksdb::DB* operator->() const { return database_.get(); }

 private:
  const std::unique_ptr<rocksdb::Env> env_;
  std::unique_ptr<rocksdb::DB> database_;
  rocksdb::Status status_;
};

}  // namespace

Status LogRecovery::prepare() {
  if (env_.FileExists(options_.path / "CURRENT").IsNotFound()) return {};
  const Result<std::vector<std::filesystem::path>> logs = list_logs(options_.path);
  if (!logs.ok()) return logs.status();
  // RocksDB creates a log when it opens a database, and always the next one before it deletes it.
  if (logs->empty() && !options_.may_create) {
    return lost_log_.note_as_lost(
        cat("the log file of ", options_.path.string(), " is gone, and with it the latest writes"));
  }
  logs_ = *logs;
  const auto is_empty = [](const std::filesystem::path& log) {
    std::error_code error;
    return std::filesystem::file_size(log, error) == 0;
  };
  if (std::all_of(logs->begin(), logs->end(), is_empty)) return {};

  if (Status status = read_manifest(); !status.ok()) return status;
  Result<JudgedLogs> judged = judge_logs(env_, options_.path, start_);
  if (!judged.ok()) return judged.status();
  judged_ = *std::move(judged);
  return judged_.verdict == LogVerdict::kDamaged ? keep_and_cut(judged_.damage) : Status();
}

Status LogRecovery::on_refused(const rocksdb::Status& refusal) {
  refused_ = true;
  if (judged_.verdict != LogVerdict::kWhole) return {};
  if (judged_.logs.empty() || !are_tables_intact()) return rocksdb_failure("opening", options_.path, refusal);
  return keep_and_cut(cat("RocksDB refused its log: ", refusal.ToString()));
}

// RocksDB never reads a replayed log again, but leaves it in place if it held no batch. Such a leftover would
// hide from the next start that the current log is gone, or would look like new damage.
std::string LogRecovery::on_opened() {
  for (const std::filesystem::path& log : logs_) env_.DeleteFile(log).PermitUncheckedError();
  return refused_ ? damage_ : "";  // RocksDB refuses every cut log but a leftover.
}

// RocksDB always opens its own family, which holds the indexes. A damaged file of theirs must not fail this.
Status LogRecovery::read_manifest() {
  rocksdb::DBOptions lenient_options = tuning_.database;
  lenient_options.paranoid_checks = false;
  const FlushedDatabase database(lenient_options, options_.path, {tuning_.families.front()});
  if (!database.status().ok()) return rocksdb_failure("opening", options_.path, database.status());
  database->GetIntProperty(rocksdb::DB::Properties::kMinLogNumberToKeep, &start_.file_number);
  start_.sequence_max = database->GetLatestSequenceNumber() + 1;
  database->GetDbIdentity(identity_);
  return {};
}

bool LogRecovery::are_tables_intact() const {
  return FlushedDatabase(tuning_.database, options_.path, tuning_.families).status().ok();
}

Status LogRecovery::keep_and_cut(const std::string& damage) {
  damage_ = cat(damage, "; the original is in ", damaged_folder_of(options_.path).string());
  std::erase_if(judged_.logs, [this](const JudgedLogs::Log& log) { return is_cut_log(env_, log); });
  for (const JudgedLogs::Log& log : judged_.logs) {
    if (Status kept = keep_original(env_, log.path); !kept.ok()) return kept;
  }
  Status noted =
      judged_.hides_sync_marks ? lost_log_.note_as_lost(damage_) : lost_log_.note(damage_, identity_);
  if (!noted.ok()) return noted;
  for (const JudgedLogs::Log& log : judged_.logs) {
    if (Status cut = cut_damaged_log(env_, log); !cut.ok()) return cut;
  }
  return {};
}

}  // namespace ringkv
