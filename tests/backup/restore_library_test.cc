// The calls of ringkv/restore.h on an embedded Db, and the parts that kvctl can't reach with little data.
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <memory>
#include <string>

#include "backup/restore/key_indexer.h"
#include "ringkv/backup.h"
#include "ringkv/db.h"

namespace ringkv {
namespace {

class EmbeddedRestore : public testing::Test {
 protected:
  static constexpr uint64_t kKeys = 50;

  void SetUp() override {
    std::filesystem::remove_all(folder_);
    db_ = *Db::open({.data_directory = folder_ + "/data", .bootstrap = true, .replicas = 1});
    ASSERT_TRUE(Admin(*db_).create_bucket({.name = "carts"}).ok());
    for (uint64_t i = 0; i < kKeys; ++i)
      ASSERT_TRUE(db_->put("key:" + std::to_string(i), "milk", {.bucket = "carts"}).ok());
    ASSERT_EQ(create_backup(*db_, backups_).status(), Status());
    ASSERT_TRUE(Admin(*db_).drop_bucket("carts").ok());
  }

  void TearDown() override {
    db_.reset();
    std::filesystem::remove_all(folder_);
  }

  RestoreReport restore_ten_keys() {
    RestoreOptions options = resumable_;
    options.on_progress = [](const BackupProgress& now) { return now.phase != "restoring" || now.keys < 10; };
    return restore_backup(*db_, backups_, options);
  }

  const std::string folder_ = testing::TempDir() + "ringkv-restore-" + std::to_string(::getpid());
  const std::string backups_ = folder_ + "/backups";
  const RestoreOptions resumable_{.progress_directory = folder_ + "/state"};
  std::unique_ptr<Db> db_;
};

TEST_F(EmbeddedRestore, ContinuesAfterItsCallbackHasStoppedIt) {
  const RestoreReport stopped = restore_ten_keys();
  EXPECT_EQ(stopped.status.code(), StatusCode::kUnavailable);
  EXPECT_EQ(stopped.written, 10U);
  EXPECT_EQ(compare_backup(*db_, backups_)->missing, kKeys - 10);

  const RestoreReport finished = restore_backup(*db_, backups_, resumable_);

  EXPECT_EQ(finished.status, Status());
  EXPECT_TRUE(finished.resumed);
  EXPECT_EQ(finished.skipped, 10U);
  EXPECT_EQ(finished.written, kKeys - 10);
  EXPECT_EQ(compare_backup(*db_, backups_)->equal, kKeys);
}

TEST_F(EmbeddedRestore, DoesNotContinueInABucketThatWasMadeAgain) {
  ASSERT_EQ(restore_ten_keys().written, 10U);
  ASSERT_TRUE(Admin(*db_).drop_bucket("carts").ok());
  ASSERT_TRUE(Admin(*db_).create_bucket({.name = "carts"}).ok());
  ASSERT_TRUE(db_->put("new", "tea", {.bucket = "carts"}).ok());

  EXPECT_EQ(restore_backup(*db_, backups_, resumable_).status.code(), StatusCode::kInvalidArgument);
}

TEST_F(EmbeddedRestore, FailsIfItsBucketIsMadeAgainMeanwhile) {
  RestoreOptions options;
  options.on_progress = [this](const BackupProgress& now) {
    if (now.phase != "restoring" || now.keys != 10) return true;
    return Admin(*db_).drop_bucket("carts").ok() && Admin(*db_).create_bucket({.name = "carts"}).ok();
  };

  EXPECT_EQ(restore_backup(*db_, backups_, options).status,
            unavailable("bucket 'carts' was dropped during the restore"));
}

// The restore has found the bucket empty, and the client's keys come before the restore's writes.
TEST_F(EmbeddedRestore, KeepsWhatAClientWritesToAConsistentBucketMeanwhile) {
  ASSERT_EQ(Admin(*db_).create_bucket({.name = "names", .conflict = "consistent"}).code(), StatusCode::kOk);
  const auto put_all = [this](const std::string& value) {
    for (const char* key : {"ada", "bob", "eve"})
      (void)db_->put(key, value, {.bucket = "names", .if_revision = 0});
  };
  put_all("backed up");
  const std::string backups = folder_ + "/names";
  ASSERT_EQ(create_backup(*db_, backups).status(), Status());
  ASSERT_TRUE(Admin(*db_).drop_bucket("names").ok());
  RestoreOptions options;
  options.on_progress = [&](const BackupProgress& now) {
    if (now.phase == "restoring" && now.keys == 1) put_all("client's");
    return true;
  };

  const RestoreReport report = restore_backup(*db_, backups, options);

  EXPECT_EQ(report.status, Status());
  EXPECT_GE(report.skipped, 2U);
  EXPECT_EQ(report.written + report.skipped, 3U);
  EXPECT_EQ(compare_backup(*db_, backups)->different, report.skipped);
}

TEST_F(EmbeddedRestore, IndexesARenamedBucketInOneReadingOfTheBackup) {
  constexpr uint64_t kMany = 5000;  // Each span has two chunks in the temporary file.
  ASSERT_TRUE(Admin(*db_).create_bucket({.name = "many"}).ok());
  std::vector<PutEntry> entries;
  for (uint64_t i = 0; i < kMany; ++i) entries.push_back({.key = std::to_string(i), .value = "milk"});
  db_->put_many(entries, {.bucket = "many"});
  const std::string id = create_backup(*db_, backups_)->backup.id;
  const backup::Chain chain =
      *backup::read_chain(*backup::Directory::open(backups_, backup::Directory::Access::kRead), id);
  const backup::Selection selection{.buckets = {{"many", "renamed"}}};
  const std::vector<backup::TokenSpan> spans = {{0, UINT64_MAX / 2}, {UINT64_MAX / 2 + 1, UINT64_MAX}};
  uint64_t keys_read = 0;
  const BackupProgressCallback count = [&keys_read](const BackupProgress&) { return ++keys_read > 0; };

  backup::KeyIndexer indexer(chain, selection, spans, count);

  for (const backup::TokenSpan& span : spans) {
    backup::KeyIndex index = *indexer.next();
    EXPECT_EQ(keys_read, kMany);
    for (const PutEntry& entry : entries) {
      const uint64_t token = selection.separators.token_of("renamed", entry.key);
      ASSERT_EQ(index.find(token, "renamed", entry.key) != nullptr,
                span.first <= token && token <= span.last);
    }
  }
}

TEST(KeyIndex, SpansCoverEveryTokenOnce) {
  for (const auto& [keys, count] : {std::pair<uint64_t, size_t>{0, 1}, {2'500'000, 4}, {200'000'000, 256}}) {
    backup::Chain chain{.directory = "", .manifests = {{.id = "20270115T031500Z"}}};
    chain.manifests[0].slices[0].state.keys = keys;

    const std::vector<backup::TokenSpan> spans = backup::KeyIndex::spans_for(chain);

    ASSERT_EQ(spans.size(), count);
    EXPECT_EQ(spans.front().first, 0U);
    EXPECT_EQ(spans.back().last, UINT64_MAX);
    for (size_t i = 1; i < count; ++i) EXPECT_EQ(spans[i].first, spans[i - 1].last + 1);
  }
}

}  // namespace
}  // namespace ringkv
