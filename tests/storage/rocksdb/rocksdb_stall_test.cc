#include <gtest/gtest.h>
#include <rocksdb/env.h>
#include <rocksdb/file_system.h>

#include <future>
#include <memory>
#include <optional>
#include <string>

#include "storage/rocksdb/rocksdb_open.h"
#include "tests/storage/support/rocksdb_files.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

// No table file is created until the test allows it, so the memtables fill up.
class HeldFlushes final : public rocksdb::FileSystemWrapper {
 public:
  HeldFlushes() : FileSystemWrapper(unsynced_env().GetFileSystem()) {}
  const char* Name() const override { return "HeldFlushes"; }

  rocksdb::IOStatus NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file,
                                    rocksdb::IODebugContext* context) override {
    if (name.ends_with(".sst")) released_.wait();
    return target()->NewWritableFile(name, options, file, context);
  }
  void release() { release_.set_value(); }

 private:
  std::promise<void> release_;
  const std::shared_future<void> released_ = release_.get_future();
};

TEST(RocksdbStall, AWriteThatWouldWaitIsLeftForLater) {
  const TempDirectory directory;
  const auto disk = std::make_shared<HeldFlushes>();
  const std::unique_ptr<rocksdb::Env> env = rocksdb::NewCompositeEnv(disk);
  const Result<OpenedEngine> opened =
      open_rocksdb_on(*env, {.path = directory.path() / "db", .memory_bytes = 32U << 20, .may_create = true});
  ASSERT_TRUE(opened.ok()) << opened.status().to_string();
  Engine& engine = *opened->engine;
  const std::unique_ptr<Batch> batch = engine.new_batch();
  const std::string value(100'000, 'v');
  std::string key;
  std::string found;

  std::optional<Status> written = Status();
  for (int i = 0; i < 2000 && written && written->ok(); ++i) {
    key = "key number " + std::to_string(i);
    batch->put(Family::kData, key, value);
    written = engine.write_unless_stalled(*batch, /*sync=*/false);
  }
  const Result<Lookup> while_stalled = engine.get(Family::kData, key, found);
  disk->release();

  ASSERT_FALSE(written.has_value());
  EXPECT_EQ(*while_stalled, Lookup::kAbsent);
  ASSERT_TRUE(engine.write(*batch, false).ok());
  EXPECT_EQ(*engine.get(Family::kData, key, found), Lookup::kFound);
  EXPECT_EQ(found, value);
}

}  // namespace
}  // namespace ringkv
