// Restores into an embedded Db whose keys fill several runs.
#include <gtest/gtest.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <thread>

#include "ringkv/admin.h"
#include "ringkv/backup.h"
#include "ringkv/db.h"

namespace ringkv {
namespace {

class RestoreByRuns : public testing::Test {
 protected:
  static constexpr uint64_t kKeys = 400;

  void SetUp() override {
    std::filesystem::remove_all(folder_);
    db_ = *Db::open({.data_directory = folder_ + "/data", .bootstrap = true, .replicas = 1, .partitions = 8});
    ASSERT_EQ(Admin(*db_).create_bucket({.name = "carts"}), Status());
    put_keys("old", 1);
    ASSERT_EQ(create_backup(*db_, backups_).status(), Status());
    ASSERT_EQ(Admin(*db_).drop_bucket("carts"), Status());
    ASSERT_EQ(Admin(*db_).create_bucket({.name = "carts"}), Status());
  }

  void TearDown() override {
    db_.reset();
    std::filesystem::remove_all(folder_);
  }

  void put_keys(const std::string& value, uint64_t step) {
    const PutOptions options{.bucket = "carts", .durability = Durability::kBuffered};
    for (uint64_t i = 0; i < kKeys; i += step)
      ASSERT_EQ(db_->put("key:" + std::to_string(i), value, options).status(), Status());
  }

  uint64_t keys_in_journal() const {
    std::ifstream file(std::filesystem::directory_iterator(folder_ + "/state")->path());
    return nlohmann::json::parse(file).at("keys_done").get<uint64_t>();
  }

  const std::string folder_ = testing::TempDir() + "ringkv-runs-" + std::to_string(::getpid());
  const std::string backups_ = folder_ + "/backups";
  std::unique_ptr<Db> db_;
};

TEST_F(RestoreByRuns, LeavesOutThePresentKeysInModeMissing) {
  put_keys("new", 4);

  const RestoreReport report = restore_backup(*db_, backups_, {.mode = RestoreMode::kMissing});

  EXPECT_EQ(report.status, Status());
  EXPECT_EQ(report.skipped, kKeys / 4);
  EXPECT_EQ(report.written, kKeys - kKeys / 4);
  EXPECT_EQ(compare_backup(*db_, backups_)->equal, kKeys - kKeys / 4);
}

// The restore reads these few keys singly, and deletes one.
TEST_F(RestoreByRuns, DoesNotCountAsAClient) {
  ASSERT_EQ(db_->put("key:399x", "new", {.bucket = "carts"}).status(), Status());
  const auto is_idle = [this] { return Admin(*db_).transfers()->cluster_is_idle; };
  while (!is_idle()) std::this_thread::sleep_for(std::chrono::milliseconds(50));

  EXPECT_EQ(restore_backup(*db_, backups_, {.mode = RestoreMode::kMissing, .prefix = "key:399"}).written, 1U);
  EXPECT_EQ(restore_backup(*db_, backups_, {.mode = RestoreMode::kExact, .prefix = "key:399"}).deleted, 1U);

  EXPECT_TRUE(is_idle());
}

// The journal is saved with the first key that comes two seconds after the start.
TEST_F(RestoreByRuns, RecordsOnlyAnsweredKeysInItsJournal) {
  RestoreOptions options{.progress_directory = folder_ + "/state"};
  uint64_t recorded = 0;
  size_t stored = 0;
  options.on_progress = [&](const BackupProgress& now) {
    if (now.phase != "restoring") return true;
    if (now.keys == 1) std::this_thread::sleep_for(std::chrono::seconds(2));
    if (now.keys < 2) return true;
    recorded = keys_in_journal();
    stored = db_->scan({.bucket = "carts"})->entries.size();
    return false;
  };

  EXPECT_EQ(restore_backup(*db_, backups_, options).status.code(), StatusCode::kUnavailable);

  EXPECT_EQ(recorded, 2U);
  EXPECT_EQ(stored, 2U);
}

}  // namespace
}  // namespace ringkv
