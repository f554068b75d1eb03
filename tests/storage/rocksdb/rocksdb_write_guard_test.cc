// A disk that fills up or fails, at any moment, is reported by name and never aborts the process.
#include "storage/rocksdb/rocksdb_write_guard.h"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <atomic>
#include <cerrno>
#include <chrono>
#include <climits>
#include <cstdlib>
#include <cstring>
#include <set>
#include <thread>

#include "storage/rocksdb/rocksdb_tuning.h"
#include "storage/rocksdb/rocksdb_versions.h"
#include "tests/long_run.h"
#include "tests/storage/support/rocksdb_files.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

namespace fs = std::filesystem;

class FailingWrites final : public rocksdb::FileSystemWrapper {
 public:
  FailingWrites() : FileSystemWrapper(unsynced_env().GetFileSystem()) {}
  const char* Name() const override { return "FailingWrites"; }

  rocksdb::IOStatus NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file,
                                    rocksdb::IODebugContext* context) override {
    rocksdb::IOStatus status = target()->NewWritableFile(name, options, file, context);
    if (status.ok()) *file = std::make_unique<File>(*this, std::move(*file), name.ends_with(".log"));
    return status;
  }

  std::atomic<int> appends_left = INT_MAX;  // Then the disk is full.
  std::atomic<bool> closed_logs_fail_to_sync = false;

 private:
  struct File final : rocksdb::FSWritableFileOwnerWrapper {
    File(FailingWrites& disk, std::unique_ptr<FSWritableFile> file, bool is_log)
        : FSWritableFileOwnerWrapper(std::move(file)), disk(disk), log(is_log ? ++disk.logs_ : 0) {}
    using FSWritableFileOwnerWrapper::Append;
    rocksdb::IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options,
                             rocksdb::IODebugContext* context) override {
      if (--disk.appends_left >= 0) return target()->Append(data, options, context);
      target()->Append({data.data(), data.size() / 2}, options, context).PermitUncheckedError();
      return rocksdb::IOStatus::NoSpace("While appending to file", std::strerror(ENOSPC));
    }
    // A failing sync is slow, so the commit thread and the flush thread both come to wait for it.
    rocksdb::IOStatus Sync(const rocksdb::IOOptions&, rocksdb::IODebugContext*) override {
      if (!disk.closed_logs_fail_to_sync || log == 0 || log == disk.logs_) return {};
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
      return rocksdb::IOStatus::IOError("While fdatasync", std::strerror(EIO));
    }
    FailingWrites& disk;
    const int log;  // 0: another kind of file
  };

  std::atomic<int> logs_ = 0;
};

class RocksdbWriteGuard : public testing::Test {
 protected:
  Result<OpenedEngine> open() { return open_rocksdb_on(*env_, {.path = path_, .memory_bytes = 32U << 20}); }

  Status put_next(Engine& engine) {
    const auto batch = engine.new_batch();
    batch->put(Family::kData, numbered_key(acknowledged_), numbered_value(acknowledged_));
    batch->put(Family::kDigests, "last", numbered_key(acknowledged_));
    Status status = engine.write(*batch, true);
    if (status.ok()) ++acknowledged_;
    return status;
  }

  // Creates, writes, flushes, compacts and replays a log, until something fails.
  Status work() {
    for (int opening = 0; opening < 2; ++opening) {
      const Result<OpenedEngine> opened = open();
      Status status = opened.status();
      if (status.ok()) status = put_next(*opened->engine);
      if (status.ok()) status = opened->engine->reclaim(Family::kData, "a", "z");
      if (status.ok()) status = put_next(*opened->engine);
      if (!status.ok()) return status;
    }
    return {};
  }

  std::set<fs::path> data_files() const {
    std::set<fs::path> files;
    for (const auto& entry : fs::directory_iterator(path_)) {
      if (!entry.path().filename().string().starts_with("LOG")) files.insert(entry.path().filename());
    }
    return files;
  }

  const TempDirectory directory_;
  const fs::path path_ = directory_.path() / "db";
  const std::shared_ptr<FailingWrites> disk_ = std::make_shared<FailingWrites>();
  const std::unique_ptr<rocksdb::Env> env_ = rocksdb::NewCompositeEnv(disk_);
  uint64_t acknowledged_ = 0;
};

TEST_F(RocksdbWriteGuard, ADiskThatFillsUpAtAnyWriteIsNamedAndLosesNothing) {
  int failures = 0;
  const int step = is_long_run() ? 1 : 5;
  for (int appends = 0;; appends += step) {
    SCOPED_TRACE(cat("full after ", appends, " appends"));
    fs::remove_all(path_);
    acknowledged_ = 0;
    disk_->appends_left = appends;
    const Status status = work();
    if (status.ok()) break;
    ++failures;
    ASSERT_EQ(status.code(), StatusCode::kOutOfSpace) << status.to_string();
    ASSERT_EQ(open().status().code(), StatusCode::kOutOfSpace);

    disk_->appends_left = INT_MAX;
    const Result<OpenedEngine> opened = open();
    ASSERT_TRUE(opened.ok()) << opened.status().to_string();
    EXPECT_EQ(opened->log_damage, "");
    EXPECT_EQ(numbered_prefix(*opened->engine), acknowledged_);
  }
  EXPECT_GT(failures * step, 30);
}

TEST_F(RocksdbWriteGuard, AnOpeningThatRunsOutOfSpaceLeavesNoFilesBehind) {
  ASSERT_TRUE(work().ok());
  const std::set<fs::path> before = data_files();
  const std::string current = read_file(path_ / "CURRENT");
  int appends = 0;
  for (;; ++appends) {
    disk_->appends_left = appends;
    if (open().ok() || read_file(path_ / "CURRENT") != current) break;
    ASSERT_EQ(data_files(), before) << "full after " << appends << " appends";
  }
  EXPECT_GT(appends, 3);
}

TEST_F(RocksdbWriteGuard, AClosedLogThatFailsToSyncFailsTheWrite) {
  Result<OpenedEngine> opened = open();
  disk_->closed_logs_fail_to_sync = true;
  Status status;
  while (status.ok() && acknowledged_ < 20) {  // more than a memtable takes
    const auto batch = opened->engine->new_batch();
    batch->put(Family::kHints, numbered_key(acknowledged_), std::string(size_t{1} << 20, 'v'));
    status =
        opened->engine->write(*batch, false);  // This leaves something to sync in the log that is closed.
    if (status.ok()) status = put_next(*opened->engine);
  }
  EXPECT_NE(status.message().find(std::strerror(EIO)), std::string::npos) << status.to_string();

  opened->engine.reset();
  disk_->closed_logs_fail_to_sync = false;
  opened = open();
  EXPECT_GE(numbered_prefix(*opened->engine), acknowledged_);
}

TEST_F(RocksdbWriteGuard, ATableFileTakesOnlyTheSpaceThatIsWritten) {
  const std::shared_ptr<rocksdb::Env> guarded = guard_writes(*rocksdb::Env::Default());
  const fs::path table = directory_.path() / "000007.sst";
  std::unique_ptr<rocksdb::WritableFile> file;
  ASSERT_TRUE(guarded->NewWritableFile(table, &file, {}).ok());

  // A compaction makes these calls.
  file->SetPreallocationBlockSize(size_t{64} << 20);
  file->PrepareWrite(0, 5);
  ASSERT_TRUE(file->Append("block").ok());

  struct stat state = {};
  ASSERT_EQ(::stat(table.c_str(), &state), 0);
  EXPECT_LE(state.st_blocks * 512, 1 << 20);
}

TEST_F(RocksdbWriteGuard, TheTextLogIsStillWritten) {
  ASSERT_TRUE(open().ok());
  EXPECT_NE(read_file(path_ / "LOG").find("RocksDB version"), std::string::npos);
}

TEST_F(RocksdbWriteGuard, RocksdbResumesByItselfAfterAFailedCompactionButNotAfterAFailedWrite) {
  struct Witness final : rocksdb::EventListener {
    void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason, rocksdb::Status, bool* resumes) override {
      resumed = *resumes;
    }
    std::atomic<bool> resumed = false;
  };
  const auto witness = std::make_shared<Witness>();
  const std::shared_ptr<rocksdb::Env> guarded = guard_writes(*env_);
  RocksdbTuning tuning = tune_rocksdb(*guarded, {.path = path_});
  tuning.database.listeners.push_back(witness);
  std::unique_ptr<rocksdb::DB> database;
  ASSERT_TRUE(
      rocksdb::DB::Open(rocksdb::Options(tuning.database, {}), path_, OpenedInto(database).argument()).ok());

  for (int file = 0; file < 2; ++file) {  // They overlap, so compacting them writes a table file.
    ASSERT_TRUE(database->Put({}, "a", "1").ok() && database->Put({}, "z", "1").ok());
    ASSERT_TRUE(database->Flush({}).ok());
  }
  disk_->appends_left = 0;

  EXPECT_TRUE(database->CompactRange({}, nullptr, nullptr).IsNoSpace());
  EXPECT_TRUE(witness->resumed.exchange(false));  // After a refusal, later listeners are not called.

  EXPECT_TRUE(database->Put({}, "k", "3").IsNoSpace());
  EXPECT_FALSE(witness->resumed);
}

TEST(RocksdbFailure, AnExceededQuotaIsOutOfSpace) {
  const rocksdb::Status status = rocksdb::Status::IOError("While appending to file", std::strerror(EDQUOT));
  EXPECT_EQ(rocksdb_failure("writing", "db", status).code(), StatusCode::kOutOfSpace);
}

}  // namespace
}  // namespace ringkv
