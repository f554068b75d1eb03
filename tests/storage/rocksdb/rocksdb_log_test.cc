// Torn and damaged logs, judged by themselves and through an open.
#include "storage/rocksdb/rocksdb_log.h"

#include <gtest/gtest.h>

#include "base/bytes.h"
#include "tests/storage/support/rocksdb_files.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

namespace fs = std::filesystem;

constexpr uint64_t kKeys = 1000;
constexpr uint64_t kBlockBytes = 32768;

class RocksdbLog : public testing::Test {
 protected:
  RocksdbLog() {
    auto opened = open_small_rocksdb(directory_.path() / "running");
    put_numbered(*opened->engine, 0, kKeys);
    copy_directory(directory_.path() / "running", killed_);
    log_ = files_in(killed_, ".log").back();
    whole_log_ = read_file(log_);
  }

  // Opens with this log, twice; says what the first found and how many keys are left.
  struct Opened {
    std::string damage;
    uint64_t keys = 0;
  };
  Opened open_with(std::string_view log) {
    const fs::path path = directory_.path() / "db";
    copy_directory(killed_, path);
    write_file(path / log_.filename(), log);
    Opened first;
    {
      auto opened = open_small_rocksdb(path);
      EXPECT_TRUE(opened.ok()) << opened.status().to_string();
      if (!opened.ok()) return first;
      first = {opened->log_damage, numbered_prefix(*opened->engine)};
    }
    // What was kept was made durable, and the damage is behind us.
    auto again = open_small_rocksdb(path);
    EXPECT_TRUE(again.ok()) << again.status().to_string();
    if (!again.ok()) return first;
    EXPECT_EQ(again->log_damage, "");
    EXPECT_EQ(numbered_prefix(*again->engine), first.keys);
    return first;
  }

  // With ten more keys, as if the memtable had been full.
  void add_later_log() {
    const fs::path path = directory_.path() / "later";
    copy_directory(killed_, path);
    auto opened = open_small_rocksdb(path);
    put_numbered(*opened->engine, kKeys, kKeys + 10);
    write_file(killed_ / "000099.log", read_file(files_in(path, ".log").back()));
  }

  std::string flipped(uint64_t offset, uint8_t bits) const {
    std::string log = whole_log_;
    log[offset] = static_cast<char>(static_cast<uint8_t>(log[offset]) ^ bits);
    return log;
  }

  // Where the records of the last block start.
  std::vector<uint64_t> last_records() const {
    std::vector<uint64_t> starts;
    for (uint64_t at = whole_log_.size() / kBlockBytes * kBlockBytes; at < whole_log_.size();) {
      starts.push_back(at);
      const auto byte = [&](uint64_t i) { return static_cast<uint8_t>(whole_log_[at + i]); };
      at += 7 + byte(4) + 256U * byte(5);
    }
    return starts;
  }

  const TempDirectory directory_;
  const fs::path killed_ = directory_.path() / "killed";
  fs::path log_;
  std::string whole_log_;
};

TEST_F(RocksdbLog, OpensWholeAfterKill) {
  const Opened opened = open_with(whole_log_);
  EXPECT_EQ(opened.damage, "");
  EXPECT_EQ(opened.keys, kKeys);
}

// Bug log B85: a damaged log neither hangs the start nor loses anything in silence.
TEST_F(RocksdbLog, ReportsAFlippedBitAnywhereAndKeepsWhatWasWrittenBefore) {
  SeededRandom random(85);
  for (int i = 0; i < 50; ++i) {
    const uint64_t offset = random.below(whole_log_.size());
    SCOPED_TRACE(cat("offset ", offset));
    const Opened opened = open_with(flipped(offset, static_cast<uint8_t>(1U << random.below(8))));
    EXPECT_NE(opened.damage.find(log_.filename().string()), std::string::npos) << opened.damage;
    EXPECT_LT(opened.keys, kKeys);
    EXPECT_GE(opened.keys + 1, kKeys * offset / whole_log_.size() * 9 / 10);
  }
}

// A length that reaches past the end looks like a process that died while writing. RocksDB's modes that
// forgive torn tails would drop the rest of the block in silence.
TEST_F(RocksdbLog, ReportsADamagedLengthInTheLastBlock) {
  const std::vector<uint64_t> starts = last_records();
  ASSERT_GT(starts.size(), 3U);
  for (const uint64_t start : {starts[0], starts[1], starts[starts.size() - 2], starts.back()}) {
    for (const uint64_t byte : {4U, 5U, 6U}) {
      for (const uint8_t bits : {0x01, 0x40}) {
        SCOPED_TRACE(cat("record at ", start, ", byte ", byte, ", bits ", int{bits}));
        const Opened opened = open_with(flipped(start + byte, bits));
        EXPECT_NE(opened.damage, "");
        EXPECT_LT(opened.keys, kKeys);
      }
    }
  }
}

// By itself RocksDB takes such a record for what an earlier use of the file has left, and ends the log there.
TEST_F(RocksdbLog, ReportsEveryFlippedBitOfARecordsType) {
  for (const uint64_t start : {uint64_t{0}, kBlockBytes, last_records()[1]}) {
    for (int bit = 0; bit < 8; ++bit) {
      SCOPED_TRACE(cat("record at ", start, ", bit ", bit));
      const Opened opened = open_with(flipped(start + 6, static_cast<uint8_t>(1U << bit)));
      EXPECT_NE(opened.damage, "");
      EXPECT_LT(opened.keys, kKeys);
    }
  }
}

// By itself RocksDB takes zeros for room that was never written, and skips the rest of their block.
TEST_F(RocksdbLog, ReportsZerosWithRecordsBehindThem) {
  const uint64_t start = last_records()[1];
  const Opened opened = open_with(std::string(whole_log_).replace(start, 16, 16, '\0'));
  EXPECT_NE(opened.damage.find(cat("at byte ", start, " ")), std::string::npos) << opened.damage;
  EXPECT_LT(opened.keys, kKeys);
}

TEST_F(RocksdbLog, ReportsZerosAtTheEndOfAnOlderLog) {
  const uint64_t start = last_records()[1];
  add_later_log();

  const Opened opened = open_with(whole_log_.substr(0, start) + std::string(whole_log_.size() - start, '\0'));

  EXPECT_NE(opened.damage.find(cat("at byte ", start, " ")), std::string::npos) << opened.damage;
  EXPECT_LT(opened.keys, kKeys);
}

TEST_F(RocksdbLog, ReportsAnOlderLogThatEndsEarlyBetweenTwoRecords) {
  add_later_log();
  EXPECT_EQ(open_with(whole_log_).keys, kKeys + 10);

  const Opened opened = open_with(whole_log_.substr(0, last_records()[1]));

  EXPECT_NE(opened.damage, "");
  EXPECT_LT(opened.keys, kKeys);
}

TEST_F(RocksdbLog, ReportsAnOlderLogOfNothingButZeros) {
  add_later_log();
  const Opened opened = open_with(std::string(whole_log_.size(), '\0'));
  EXPECT_NE(opened.damage, "");
  EXPECT_EQ(opened.keys, 0U);
}

// In the mode that skips damage RocksDB 7.8 reads a record of such a type for ever.
TEST_F(RocksdbLog, LookingForDamagedTablesEndsWhateverTheLogHolds) {
  for (const uint64_t block : {1U, 3U}) whole_log_[block * kBlockBytes + 6] = 5;
  write_file(log_, whole_log_);
  EXPECT_TRUE(open_small_rocksdb(killed_, OpenMode::kSetDamagedAside).ok());
}

TEST_F(RocksdbLog, LeavesOtherFilesOfThatEndingAlone) {
  write_file(killed_ / "repair.log", "an operator's own words");
  EXPECT_EQ(open_small_rocksdb(killed_)->log_damage, "");
  EXPECT_EQ(read_file(killed_ / "repair.log"), "an operator's own words");
}

// Read only in part it lists the tables of an earlier time, and RocksDB deletes the others.
TEST_F(RocksdbLog, NoFlippedBitInTheManifestsHeadersLosesATable) {
  {
    auto opened = open_small_rocksdb(killed_);
    put_numbered(*opened->engine, kKeys, 2 * kKeys);
    ASSERT_TRUE(opened->engine->flush().ok());
  }
  const std::string current = read_file(killed_ / "CURRENT");
  const std::string name = current.substr(0, current.size() - 1);
  const std::string manifest = read_file(killed_ / name);
  const fs::path path = directory_.path() / "db";
  for (uint64_t at = 0; at < manifest.size(); at += 7 + ByteReader(manifest.substr(at + 4)).u32() % 65536) {
    for (const auto& [byte, bits] : {std::pair<uint64_t, uint8_t>{5, 0x40}, {6, 0x04}}) {
      SCOPED_TRACE(cat("record at ", at, ", byte ", byte));
      copy_directory(killed_, path);
      flip_bits(path / name, at + byte, bits);
      EXPECT_EQ(open_small_rocksdb(path).status().code(), StatusCode::kCorruption);
      EXPECT_EQ(files_in(path, ".sst").size(), files_in(killed_, ".sst").size());
    }
  }
}

TEST_F(RocksdbLog, TakesATornTailAsWhole) {
  SeededRandom random(3);
  for (int i = 0; i < 16; ++i) {
    const uint64_t size = whole_log_.size() - 1 - random.below(i < 6 ? 20 : whole_log_.size() - 1);
    SCOPED_TRACE(cat("cut to ", size, " of ", whole_log_.size()));
    const Opened opened = open_with(whole_log_.substr(0, size));
    EXPECT_EQ(opened.damage, "");
    EXPECT_LT(opened.keys, kKeys);
  }
}

TEST_F(RocksdbLog, TakesRoomThatWasNeverWrittenAsTheEnd) {
  const Opened opened = open_with(whole_log_ + std::string(100'000, '\0'));
  EXPECT_EQ(opened.damage, "");
  EXPECT_EQ(opened.keys, kKeys);
}

TEST_F(RocksdbLog, JudgesAHoleOfZerosAsDamage) {
  std::string log = whole_log_.substr(0, last_records()[1]);
  log.resize((log.size() / kBlockBytes + 1) * kBlockBytes, '\0');
  log += whole_log_.substr(0, 1000);
  write_file(log_, log);
  EXPECT_EQ(judge_logs(unsynced_env(), killed_)->verdict, LogVerdict::kDamaged);
}

// Only the newest log can be torn by kill -9: the one before was complete when the next was begun.
TEST_F(RocksdbLog, JudgesACutInAnOlderLogAsDamage) {
  EXPECT_EQ(judge_logs(unsynced_env(), killed_)->verdict, LogVerdict::kWhole);
  write_file(log_, whole_log_.substr(0, whole_log_.size() - 10));
  EXPECT_EQ(judge_logs(unsynced_env(), killed_)->verdict, LogVerdict::kTorn);
  write_file(killed_ / "999999.log", "");
  EXPECT_EQ(judge_logs(unsynced_env(), killed_)->verdict, LogVerdict::kTorn) << "an empty log proves nothing";
  write_file(killed_ / "999999.log", whole_log_);
  const JudgedLogs judged = *judge_logs(unsynced_env(), killed_);
  EXPECT_EQ(judged.verdict, LogVerdict::kDamaged);
  EXPECT_NE(judged.damage.find(log_.string()), std::string::npos) << judged.damage;
}

}  // namespace
}  // namespace ringkv
