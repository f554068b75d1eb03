#include "storage/rocksdb/rocksdb_write_guard.h"

#include <rocksdb/file_system.h>
#include <rocksdb/version.h>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <filesystem>
#include <mutex>
#include <string>
#include <utility>

#include "storage/rocksdb/rocksdb_blob_gate.h"
#include "storage/rocksdb/rocksdb_file_mark.h"
#include "storage/rocksdb/rocksdb_read_ahead.h"
#include "util/store_user.h"

namespace ringkv {
namespace {

using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;

constexpr size_t kLogPreallocationBytesMax = size_t{12} << 20;
// RocksDB 7 writes, syncs and parses an OPTIONS file for each family that it creates, which takes half of a
// first open. Nothing reads these files, and LOG has the options too. Later versions may fail without them.
constexpr bool kSkipsOptionsFiles = ROCKSDB_MAJOR < 8;

// A file that loses what it can't write. `file` is null if it could not be created.
class BestEffortFile final : public rocksdb::FSWritableFile {
 public:
  explicit BestEffortFile(std::unique_ptr<rocksdb::FSWritableFile> file) : file_(std::move(file)) {}

  using FSWritableFile::Append;
  IOStatus Append(const rocksdb::Slice& data, const IOOptions& options, IODebugContext* context) override {
    if (file_) file_->Append(data, options, context).PermitUncheckedError();
    return {};
  }
  IOStatus Close(const IOOptions& options, IODebugContext* context) override {
    if (file_) file_->Close(options, context).PermitUncheckedError();
    return {};
  }
  IOStatus Flush(const IOOptions&, IODebugContext*) override { return {}; }
  IOStatus Sync(const IOOptions&, IODebugContext*) override { return {}; }
  uint64_t GetFileSize(const IOOptions& options, IODebugContext* context) override {
    return file_ ? file_->GetFileSize(options, context) : 0;
  }

 private:
  const std::unique_ptr<rocksdb::FSWritableFile> file_;
};

// Stands for a file that could not be created.
class FailingFile final : public rocksdb::FSWritableFile {
 public:
  explicit FailingFile(IOStatus failure) : failure_(std::move(failure)) {}

  using FSWritableFile::Append;
  IOStatus Append(const rocksdb::Slice&, const IOOptions&, IODebugContext*) override { return failure_; }
  IOStatus Close(const IOOptions&, IODebugContext*) override { return {}; }
  IOStatus Flush(const IOOptions&, IODebugContext*) override { return {}; }
  IOStatus Sync(const IOOptions&, IODebugContext*) override { return {}; }
  bool IsSyncThreadSafe() const override { return true; }
  uint64_t GetFileSize(const IOOptions&, IODebugContext*) override { return 0; }

 private:
  const IOStatus failure_;
};

class CountedTableFile final : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  CountedTableFile(std::unique_ptr<rocksdb::FSWritableFile> file, FileActivity& activity)
      : FSWritableFileOwnerWrapper(std::move(file)), activity_(activity) {}

  using FSWritableFileOwnerWrapper::Append;
  IOStatus Append(const rocksdb::Slice& data, const IOOptions& options, IODebugContext* context) override {
    IOStatus status = target()->Append(data, options, context);
    ++activity_.table_writes;
    return status;
  }

 private:
  FileActivity& activity_;
};

// What all write-ahead logs of a database share. Any thread may call it.
class WriteAheadLogs {
 public:
  uint64_t add() { return ++count_; }
  bool is_empty() const { return count_ == 0; }
  bool is_current(uint64_t ordinal) const { return ordinal == count_; }

  void on_sync_failed(const IOStatus& status) {
    std::call_once(first_failure_, [&] {
      failure_ = status;
      has_failed_ = true;
    });
  }
  IOStatus sync_failure() const { return has_failed_ ? failure_ : IOStatus(); }

 private:
  std::atomic<uint64_t> count_ = 0;
  std::once_flag first_failure_;
  IOStatus failure_;  // never changes once has_failed_ is set
  std::atomic<bool> has_failed_ = false;
};

class WriteAheadLogFile final : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  WriteAheadLogFile(std::unique_ptr<rocksdb::FSWritableFile> file, std::string name, WriteAheadLogs& logs,
                    FileActivity& activity)
      : FSWritableFileOwnerWrapper(std::move(file)),
        mark_(std::move(name)),
        logs_(logs),
        activity_(activity),
        ordinal_(logs.add()) {}

  using FSWritableFileOwnerWrapper::Append;
  IOStatus Append(const rocksdb::Slice& data, const IOOptions& options, IODebugContext* context) override {
    const IOStatus earlier = logs_.sync_failure();
    return earlier.ok() ? counted([&] { return target()->Append(data, options, context); }) : earlier;
  }
  IOStatus Sync(const IOOptions& options, IODebugContext* context) override {
    return counted([&] { return after_sync(target()->Sync(options, context)); });
  }
  IOStatus Fsync(const IOOptions& options, IODebugContext* context) override {
    return counted([&] { return after_sync(target()->Fsync(options, context)); });
  }
  void SetPreallocationBlockSize(size_t bytes) override {
    target()->SetPreallocationBlockSize(std::min(bytes, kLogPreallocationBytesMax));
  }

 private:
  template <class Write>
  IOStatus counted(Write write) {
    ++activity_.log_writes;
    IOStatus status = write();
    --activity_.log_writes;
    return status;
  }

  // A synced write syncs the current log last, so it still fails if the sync of a closed log has.
  IOStatus after_sync(const IOStatus& status) {
    if (!status.ok()) logs_.on_sync_failed(status);
    if (!logs_.is_current(ordinal_)) return {};
    if (mark_.is_displaced()) logs_.on_sync_failed(IOStatus::IOError(mark_.complaint()));
    return logs_.sync_failure();
  }

  const FileMark mark_;
  WriteAheadLogs& logs_;
  FileActivity& activity_;
  const uint64_t ordinal_;
};

class WriteGuard final : public rocksdb::FileSystemWrapper {
 public:
  WriteGuard(const std::shared_ptr<rocksdb::FileSystem>& files, std::string directory,
             std::shared_ptr<FileActivity> activity)
      : FileSystemWrapper(files), directory_(std::move(directory)), activity_(std::move(activity)) {}
  const char* Name() const override { return "WriteGuard"; }

  // The base class creates the logger's file through NewWritableFile below. The wrapper would bypass that.
  IOStatus NewLogger(const std::string& name, const IOOptions& options,
                     std::shared_ptr<rocksdb::Logger>* logger, IODebugContext* context) override {
    // NOLINTNEXTLINE(bugprone-parent-virtual-call)
    return FileSystem::NewLogger(name, options, logger, context);
  }

  IOStatus CreateDirIfMissing(const std::string& name, const IOOptions& options,
                              IODebugContext* context) override {
    IOStatus status = target()->CreateDirIfMissing(name, options, context);
    if (status.ok()) give_to_store_user(name);
    return status;
  }

  IOStatus LockFile(const std::string& name, const IOOptions& options, rocksdb::FileLock** lock,
                    IODebugContext* context) override {
    IOStatus status = target()->LockFile(name, options, lock, context);
    if (status.ok()) give_to_store_user(name);
    return status;
  }

  IOStatus NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                           std::unique_ptr<rocksdb::FSWritableFile>* file, IODebugContext* context) override {
    const std::filesystem::path path = name;
    if (kSkipsOptionsFiles && path.filename().string().starts_with("OPTIONS-"))
      return IOStatus::NotSupported("ringkv needs no OPTIONS file");
    // A compaction would allocate the size of its input, even if most of that is deleted data. On a nearly
    // full disk, that takes the last free space from the write-ahead log.
    rocksdb::FileOptions guarded = options;
    const bool holds_data = path.extension() == ".sst" || path.extension() == ".blob";
    if (holds_data) guarded.allow_fallocate = false;
    IOStatus status = check_directory();
    if (status.ok()) status = target()->NewWritableFile(name, guarded, file, context);
    if (status.ok()) give_to_store_user(path);
    if (path.filename() == "LOG") {
      *file = std::make_unique<BestEffortFile>(status.ok() ? std::move(*file) : nullptr);
      return {};
    }
    if (status.ok() && holds_data) *file = std::make_unique<CountedTableFile>(std::move(*file), *activity_);
    // While it opens the database, RocksDB handles the error.
    if (path.extension() != ".log" || (!status.ok() && logs_.is_empty())) return status;
    if (!status.ok()) {
      lacks_current_log_ = true;
      *file = std::make_unique<FailingFile>(status);
    }
    *file = std::make_unique<WriteAheadLogFile>(std::move(*file), name, logs_, *activity_);
    return {};
  }

  IOStatus DeleteFile(const std::string& name, const IOOptions& options, IODebugContext* context) override {
    // The next open would take a database without any log for one that has lost it.
    if (lacks_current_log_ && name.ends_with(".log")) return {};
    const IOStatus status = check_directory();
    return status.ok() ? target()->DeleteFile(name, options, context) : status;
  }

  IOStatus RenameFile(const std::string& from, const std::string& to, const IOOptions& options,
                      IODebugContext* context) override {
    const IOStatus status = check_directory();
    return status.ok() ? target()->RenameFile(from, to, options, context) : status;
  }

 private:
  IOStatus check_directory() const {
    return directory_.is_displaced() ? IOStatus::IOError(directory_.complaint()) : IOStatus();
  }

  const FileMark directory_;
  const std::shared_ptr<FileActivity> activity_;
  WriteAheadLogs logs_;
  std::atomic<bool> lacks_current_log_ = false;
};

}  // namespace

std::shared_ptr<rocksdb::Env> guard_writes(rocksdb::Env& env, const std::string& directory,
                                           std::shared_ptr<FileActivity> activity) {
  const auto files = gate_blob_reads(read_ahead_for_walks(env.GetFileSystem(), activity->table_reads));
  return rocksdb::NewCompositeEnv(std::make_shared<WriteGuard>(files, directory, std::move(activity)));
}

}  // namespace ringkv
