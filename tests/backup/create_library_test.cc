// The calls of ringkv/backup.h on an embedded Db, and the parts that kvctl can't reach with little data.
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "backup/bucket_walk.h"
#include "backup/checkpoint.h"
#include "backup/format/backup_id.h"
#include "backup/format/lines.h"
#include "backup/key_stream.h"
#include "backup/moment.h"
#include "ringkv/backup.h"
#include "ringkv/cut.h"
#include "ringkv/db.h"
#include "ringkv/token.h"

namespace ringkv::backup {
namespace {

class EmbeddedBackup : public testing::Test {
 protected:
  void SetUp() override {
    std::filesystem::remove_all(folder_);
    db_ = *Db::open({.data_directory = folder_ + "/data", .bootstrap = true, .replicas = 1});
  }

  void TearDown() override {
    db_.reset();
    std::filesystem::remove_all(folder_);
  }

  void fill(size_t keys, const std::string& value, const std::string& bucket = "") {
    std::vector<PutEntry> entries;
    for (size_t i = 0; i < keys; ++i) entries.push_back({"key:" + std::to_string(i), value});
    for (const Result<PutReceipt>& put : db_->put_many(entries, {.bucket = bucket, .timeout = kPatience}))
      ASSERT_EQ(put.status(), Status());
  }

  // Leaves a backup that has some of its slices.
  void interrupt_backup() {
    const auto stop_early = [](const BackupProgress& now) { return now.share_done < 0.1; };
    ASSERT_EQ(
        create_backup(*db_, backups_, {.bytes_per_second = 5000, .on_progress = stop_early}).status().code(),
        StatusCode::kUnavailable);
  }

  static constexpr std::chrono::seconds kPatience{60};
  const std::string folder_ = testing::TempDir() + "ringkv-backup-" + std::to_string(::getpid());
  const std::string backups_ = folder_ + "/backups";
  std::unique_ptr<Db> db_;
};

TEST_F(EmbeddedBackup, IsCreatedListedVerifiedAndPruned) {
  fill(100, "old");
  const BackupReport first = *create_backup(*db_, backups_);
  fill(3, "new");
  ASSERT_TRUE(db_->remove("key:99").ok());

  const BackupReport second = *create_backup(*db_, backups_);
  EXPECT_EQ(second.backup.parent, first.backup.id);
  EXPECT_TRUE(second.backup.one_moment);
  EXPECT_EQ(second.backup.keys, 99U);
  EXPECT_EQ(second.backup.keys_written, 3U);
  EXPECT_EQ(second.backup.keys_gone, 1U);
  EXPECT_EQ(verify_backup(backups_)->status(), Status());

  const BackupReport third = *create_backup(*db_, backups_, {.full = true});
  EXPECT_EQ(third.backup.content_digest, second.backup.content_digest);
  EXPECT_EQ(prune_backups(backups_, {}).status().code(), StatusCode::kInvalidArgument);
  EXPECT_EQ(prune_backups(backups_, {.keep = 1})->removed, (std::vector{first.backup.id, second.backup.id}));
  EXPECT_EQ(list_backups(backups_)->size(), 1U);
}

TEST_F(EmbeddedBackup, GoesOnAfterItsCallbackHasStoppedIt) {
  fill(1000, "value");
  interrupt_backup();
  EXPECT_TRUE(list_backups(backups_)->empty());

  const BackupReport report = *create_backup(*db_, backups_, {.moment = BackupMoment::kOff});

  EXPECT_TRUE(report.resumed);
  EXPECT_LT(report.keys_read, 1000U);
  EXPECT_EQ(report.backup.content_digest,
            create_backup(*db_, backups_, {.full = true})->backup.content_digest);
}

TEST_F(EmbeddedBackup, ACutShowsItsMomentUntilItIsDestroyed) {
  fill(1, "old");
  std::unique_ptr<Cut> cut = *Cut::take(*db_, kPatience);
  const ExportOptions options{.timeout = kPatience, .cut = cut->id()};
  fill(2, "new");

  std::vector<std::string> values;
  const auto collect = [&values](const ExportedKey& key) {
    values.push_back(key.whole.siblings.at(0).value);
    return Status();
  };
  EXPECT_EQ(walk_bucket(*db_, options, collect).status(), Status());
  EXPECT_EQ(values, std::vector<std::string>{"old"});

  cut.reset();
  EXPECT_EQ(WholeKeys(*db_).export_page(options).status().reason(), StatusReason::kCutLost);
}

TEST(BackupCut, IsTakenAgainOnlyIfThatCanHelp) {
  const auto with_hints = [](bool up) {
    return CutReport{.survey = {.members = {{.name = "n1", .up = up, .hints_for = 1}}}};
  };
  EXPECT_FALSE(wants_another_cut(CutReport{}, 1));
  EXPECT_TRUE(wants_another_cut(CutReport{.late_members = 1}, 1));
  EXPECT_TRUE(wants_another_cut(with_hints(true), 1));
  EXPECT_FALSE(wants_another_cut(with_hints(false), 1));
  EXPECT_FALSE(wants_another_cut(forbidden("no role"), 1));
  EXPECT_TRUE(wants_another_cut(overloaded("four pins"), 2));
  EXPECT_FALSE(wants_another_cut(overloaded("four pins"), 3));
}

TEST_F(EmbeddedBackup, IsNotContinuedAfter24Hours) {
  fill(1000, "value");
  interrupt_backup();
  const Survey survey = *WholeKeys(*db_).survey();
  Directory directory = *Directory::open(backups_, Directory::Access::kChange);
  const auto is_continued_after = [&](std::chrono::hours hours) {
    const auto start = std::chrono::system_clock::now().time_since_epoch() + hours;
    const Manifest wanted{.id = {},
                          .cluster_id = survey.cluster_id,
                          .started_at_ms = static_cast<uint64_t>(start / std::chrono::milliseconds(1)),
                          .buckets = survey.buckets,
                          .has_fingerprints = true};
    return take_interrupted(directory, wanted, {})->has_value();
  };

  EXPECT_TRUE(is_continued_after(std::chrono::hours(23)));
  EXPECT_FALSE(is_continued_after(std::chrono::hours(25)));
  EXPECT_TRUE(directory.partial_ids().empty());
}

// The pages of the buckets exceed their shares of memory, so some keys are read twice.
TEST_F(EmbeddedBackup, StreamsEachKeyOnceAndInOrderIfPagesAreGivenUp) {
  std::vector<std::string> buckets;
  std::vector<SortKey> expected;
  for (char name = 'a'; name <= 'h'; ++name) {
    const std::string& bucket = buckets.emplace_back(1, name);
    ASSERT_TRUE(Admin(*db_, kPatience).create_bucket({.name = bucket}).ok());
    fill(6, std::string(name % 2 == 0 ? 600'000 : 200'000, name), bucket);
    for (size_t i = 0; i < 6; ++i) {
      const std::string key = "key:" + std::to_string(i);
      expected.push_back({token_of_key(key, bucket), bucket, key});
    }
  }
  std::sort(expected.begin(), expected.end());
  const BackupOptions options{.bytes_per_second = 0};
  PageReader pages(*db_, options);
  KeyStream stream(pages, buckets, {}, ~uint64_t{0}, true);

  std::vector<SortKey> found;
  while (const std::optional<StreamedKey> key = *stream.next()) found.push_back(key->head.position);

  EXPECT_TRUE(found == expected);
  EXPECT_GT(pages.keys_read(), expected.size());
}

// The key "b\0key" of the default bucket has the token of the group "key" in the bucket "b".
TEST_F(EmbeddedBackup, StreamBeginsInsideAGroupWithoutReadingItsEarlierKeys) {
  ASSERT_TRUE(Admin(*db_, kPatience).create_bucket({.name = "b", .separator = ":"}).ok());
  fill(100, "value", "b");
  ASSERT_TRUE(db_->put(std::string("b\0key", 5), "earlier").ok());
  const uint64_t token = token_of_key("key:", "b", ":");
  const BackupOptions options{.bytes_per_second = 0};

  for (const uint64_t last_token : {token, ~uint64_t{0}}) {
    PageReader pages(*db_, options);
    KeyStream stream(pages, {"", "b"}, {token, "b", "key:97"}, last_token, true);
    std::vector<std::string> found;
    while (const std::optional<StreamedKey> key = *stream.next()) found.push_back(key->whole.key);

    EXPECT_EQ(found, (std::vector<std::string>{"key:97", "key:98", "key:99"}));
    EXPECT_EQ(pages.keys_read(), 3U);
  }
}

TEST_F(EmbeddedBackup, ReadsAChangedGroupWholeAndWritesOnlyItsChangedKey) {
  ASSERT_TRUE(Admin(*db_, kPatience).create_bucket({.name = "b", .separator = ":"}).ok());
  fill(1000, "old", "b");
  fill(1000, "other");
  ASSERT_EQ(create_backup(*db_, backups_).status(), Status());
  ASSERT_TRUE(db_->put("key:9", "new", {.bucket = "b"}).ok());

  const BackupReport report = *create_backup(*db_, backups_);

  EXPECT_EQ(report.backup.keys_written, 1U);
  EXPECT_EQ(report.keys_read, 1000U);
}

// All keys lie in one slice, which needs several comparisons. Its new keys fill more than one step of an
// owner.
TEST_F(EmbeddedBackup, FindsTheChangesAmongMoreKeysThanOneComparisonTakes) {
  std::vector<PutEntry> entries;
  for (size_t i = 0; entries.size() < 42'000; ++i) {
    if (slice_of(token_of_key(std::to_string(i))) == 63) entries.push_back({std::to_string(i), "value"});
  }
  const auto put = [&](size_t from, size_t count) {
    for (size_t at = from; at < from + count; at += 1000) {
      const auto first = entries.begin() + static_cast<std::ptrdiff_t>(at);
      const std::vector part(first, first + static_cast<std::ptrdiff_t>(std::min<size_t>(1000, count)));
      for (const Result<PutReceipt>& receipt : db_->put_many(part, {.timeout = kPatience}))
        ASSERT_EQ(receipt.status(), Status());
    }
  };
  const BackupOptions live{.bytes_per_second = 0, .timeout = kPatience, .moment = BackupMoment::kOff};
  put(0, 100);
  ASSERT_EQ(create_backup(*db_, backups_, live).status(), Status());
  put(1000, 41'000);
  EXPECT_EQ(create_backup(*db_, backups_, live)->backup.keys_written, 41'000U);
  ASSERT_EQ(create_backup(*db_, backups_, live)->backup.parent, "");

  put(0, 200);
  for (size_t i = 1000; i < entries.size(); i += 1000) ASSERT_TRUE(db_->remove(entries[i].key).ok());
  const BackupReport report = *create_backup(*db_, backups_, live);

  EXPECT_EQ(std::tuple(report.keys_read, report.backup.keys_written, report.backup.keys_gone),
            std::tuple(200U, 200U, 41U));
  EXPECT_EQ(report.backup.content_digest,
            create_backup(*db_, backups_, {.full = true})->backup.content_digest);
}

TEST(BackupSelection, ComesBackFromItsBytesUnlessTheyAreMalformed) {
  ScanSelection selection{ScanSelection::Mode::kComparison, true, 7, {{1, 2}, {3, 4}}};
  const std::string bytes = encode_selection(selection);
  EXPECT_EQ(encode_selection(*decode_selection(bytes)), bytes);
  for (const std::string& wrong : {std::string(), bytes.substr(0, bytes.size() - 1), '\3' + bytes.substr(1),
                                   bytes + bytes.substr(bytes.size() - 16)})
    EXPECT_EQ(decode_selection(wrong), nullptr);

  while (selection.listed.size() < kListedTokensMax)
    selection.listed.push_back({selection.listed.back().token + 1});
  EXPECT_NE(decode_selection(encode_selection(selection)), nullptr);
  selection.listed.push_back({~Token{0}});
  EXPECT_EQ(decode_selection(encode_selection(selection)), nullptr);
}

TEST(BackupId, ComesAfterTheNewestEvenIfTheClockWasSetBack) {
  constexpr uint64_t kStart = 1'799'982'900'500;
  EXPECT_EQ(next_backup_id(kStart, ""), "20270115T031500Z");
  EXPECT_EQ(next_backup_id(kStart, "20270115T031459Z-7"), "20270115T031500Z");
  EXPECT_EQ(next_backup_id(kStart, "20270115T031500Z"), "20270115T031500Z-2");
  EXPECT_EQ(next_backup_id(kStart, "20280101T000000Z-9"), "20280101T000000Z-10");
  EXPECT_TRUE(is_earlier_id("20280101T000000Z-9", "20280101T000000Z-10"));
}

TEST(BackupLines, AreThoseOfADumpAndComeBackFromInputOfAnyPieceSize) {
  const std::string hash(32, 'a');
  for (const WholeKey& whole :
       std::vector<WholeKey>{{"k", {{""}}},
                             {"k", {{std::string(200'001, '\xff'), 7}}},
                             {"k", {{"a", 0}, {"b", ~uint64_t{0}}}},
                             {"k", {{"", 9}}, ValueType::kHash, {{"", "1"}, {"g", ""}}},
                             {"k", {{""}}, ValueType::kSet, {{"m"}, {"n"}}}}) {
    std::string text;
    LineWriter writer([&text](std::string_view piece) {
      text += piece;
      return Status();
    });
    ASSERT_TRUE(writer.write({{0, "b", "k"}, hash}, whole).ok() && writer.flush().ok());
    EXPECT_EQ(text, R"({"bucket":"b","hash":")" + hash + "\"," + dump_line(whole).substr(1) + '\n');

    for (const size_t piece : {1U, 7U, 100'000U}) {
      size_t at = 0;
      LineReader reader([&, twice = text + text](char* buffer, size_t bytes_max) {
        const size_t bytes = twice.copy(buffer, std::min(piece, bytes_max), at);
        at += bytes;
        return Result(bytes);
      });
      ASSERT_TRUE(reader.next()->has_value());  // Its value is skipped.
      ASSERT_TRUE(reader.next()->has_value());
      EXPECT_TRUE(*reader.read_value("k") == whole);
      EXPECT_FALSE(reader.next()->has_value());
    }
  }
}

TEST(BackupLines, ThatNeverEndAreRefused) {
  const std::string head = R"({"bucket":"","hash":")" + std::string(32, 'a') + R"(","key_b64":"aw==",)";
  for (const auto& [start, repeated] : std::vector<std::pair<std::string, std::string>>{
           {R"("value_b64":")", "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"}, {R"("siblings_b64":[)", R"("",)"}}) {
    LineReader reader([text = head + start, again = repeated](char* buffer, size_t bytes_max) mutable {
      return Result(std::exchange(text, again).copy(buffer, bytes_max));
    });
    ASSERT_TRUE(reader.next().ok());
    EXPECT_EQ(reader.read_value("k").status().code(), StatusCode::kCorruption);
  }
}

}  // namespace
}  // namespace ringkv::backup
