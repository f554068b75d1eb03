#include "storage/rocksdb/rocksdb_blob_damage.h"

#include <gtest/gtest.h>

#include "tests/storage/support/large_values.h"

namespace ringkv {
namespace {

namespace fs = std::filesystem;

// The first blob file holds "b", "d" and "f", and the second one "c". An older value of "d" lies below them.
class RocksdbBlobDamage : public OnMeteredDisk {
 protected:
  RocksdbBlobDamage() {
    put_flushed(*engine_, {{"d", "old"}});
    put_flushed(*engine_, {{"b", all_["b"]}, {"d", all_["d"]}, {"e", all_["e"]}, {"f", all_["f"]}});
    put_flushed(*engine_, {{"c", all_["c"]}});
    engine_.reset();
    file_ = files_in(path_, ".blob").at(0);
    kept_ = directory_.path() / "damaged" / file_.filename();
  }

  void damage_value_of_d() { flip_bits(file_, fs::file_size(file_) / 2, 1); }

  void expect_loss(const LostRanges& lost, const std::vector<std::string>& keys) {
    ASSERT_EQ(lost.size(), 1U);
    EXPECT_EQ(lost[0].family, Family::kData);
    EXPECT_EQ(lost[0].first, keys.front());
    EXPECT_EQ(lost[0].last, keys.back());
    EXPECT_EQ(lost[0].file, kept_);
    for (const std::string& key : keys) all_.erase(key);
    EXPECT_TRUE(contents_of(*engine_) == all_);
  }

  void expect_reads_of_d_to_fail() {
    std::string value;
    EXPECT_EQ(engine_->get(Family::kData, "d", value).status().code(), StatusCode::kCorruption);
    const Result<Lookup> cached = engine_->get_cached(Family::kData, "d", value);
    EXPECT_EQ(*cached, Lookup::kWouldBlock);
    for (const auto& cursor : {engine_->seek(Family::kData, "d", "e"),
                               engine_->seek_back(Family::kData, "d", "e", Caching::kOn)}) {
      EXPECT_FALSE(cursor->valid());
      EXPECT_EQ(cursor->status().code(), StatusCode::kCorruption);
    }
  }

  // The store does that when it has drawn its conclusions.
  void forget_losses() {
    const auto batch = engine_->new_batch();
    batch->erase(Family::kMeta, kLostRangesKey);
    ASSERT_TRUE(engine_->write(*batch, true).ok());
  }

  void expect_a_rewrite_to_remove_the_file() {
    ASSERT_TRUE(engine_->reclaim(Family::kData, "", above_all_keys()).ok());
    reopen();  // RocksDB may still be deleting the file until it is closed.
    EXPECT_FALSE(fs::exists(file_));
    EXPECT_TRUE(contents_of(*engine_) == all_);
  }

  Contents all_ = {{"b", large_value(1)},
                   {"c", large_value(2)},
                   {"d", large_value(3)},
                   {"e", "small"},
                   {"f", large_value(4)}};
  fs::path file_;
  fs::path kept_;
};

TEST_F(RocksdbBlobDamage, AFlippedBitFailsTheReadsOfOneValueAndLosesOnlyThat) {
  damage_value_of_d();
  const std::string as_found = read_file(file_);
  EXPECT_TRUE(reopen().empty());
  expect_reads_of_d_to_fail();

  const LostRanges lost = reopen(OpenMode::kSetDamagedAside);
  expect_loss(lost, {"d"});
  EXPECT_EQ(reopen(), lost);

  forget_losses();
  EXPECT_TRUE(reopen(OpenMode::kSetDamagedAside).empty());
  expect_a_rewrite_to_remove_the_file();
  EXPECT_TRUE(read_file(kept_) == as_found);
}

TEST_F(RocksdbBlobDamage, AFileThatVanishesUnderAnOpenStoreFailsItsReads) {
  reopen();
  fs::remove(file_);
  expect_reads_of_d_to_fail();
  expect_loss(reopen(OpenMode::kSetDamagedAside), {"b", "d", "f"});
}

TEST_F(RocksdbBlobDamage, AMissingFileIsFoundAtTheStartAndOnlyOnce) {
  fs::remove(file_);
  expect_loss(reopen(), {"b", "d", "f"});

  forget_losses();
  EXPECT_LT(bytes_read_by([&] { EXPECT_TRUE(reopen().empty()); }), all_["c"].size());
  expect_a_rewrite_to_remove_the_file();
}

TEST_F(RocksdbBlobDamage, ATruncatedFileIsFoundAtTheStart) {
  fs::resize_file(file_, fs::file_size(file_) / 2);
  expect_loss(reopen(), {"b", "d", "f"});
  expect_a_rewrite_to_remove_the_file();
}

TEST_F(RocksdbBlobDamage, AFileThatACrashHasLeftUnfinishedIsDeletedAtTheStart) {
  const fs::path unfinished = path_ / "000900.blob";
  write_file(unfinished, read_file(file_).substr(0, 10'000));
  EXPECT_TRUE(reopen().empty());
  EXPECT_FALSE(fs::exists(unfinished));
  EXPECT_TRUE(contents_of(*engine_) == all_);
}

TEST_F(RocksdbBlobDamage, ADamagedHeaderLosesAllValuesOfTheFile) {
  flip_bits(file_, 0, 1);
  expect_loss(reopen(OpenMode::kSetDamagedAside), {"b", "d", "f"});
}

TEST_F(RocksdbBlobDamage, ARewriteFailsOnADamagedValueAndKeepsIt) {
  damage_value_of_d();
  reopen();
  EXPECT_EQ(engine_->reclaim(Family::kData, "", above_all_keys()).code(), StatusCode::kCorruption);
  expect_reads_of_d_to_fail();
  EXPECT_EQ(engine_->flush().code(), StatusCode::kCorruption);  // The node then sets the damage aside.

  expect_loss(reopen(OpenMode::kSetDamagedAside), {"d"});
  expect_a_rewrite_to_remove_the_file();
}

TEST_F(RocksdbBlobDamage, DamageInAnErasedValueLosesNothing) {
  damage_value_of_d();
  reopen();
  erase_range("d", "e");
  all_.erase("d");
  EXPECT_TRUE(reopen(OpenMode::kSetDamagedAside).empty());
  EXPECT_TRUE(contents_of(*engine_) == all_);
  EXPECT_TRUE(rest_of(*engine_->seek_back(Family::kData, "", "", Caching::kOff)) == all_);
  expect_a_rewrite_to_remove_the_file();
}

TEST_F(RocksdbBlobDamage, AFileThatCannotBeOpenedForNowLosesNothing) {
  disk_->refuses_blob_files = true;
  EXPECT_EQ(try_to_open(OpenMode::kSetDamagedAside).status().code(), StatusCode::kUnavailable);
  disk_->refuses_blob_files = false;
  EXPECT_TRUE(reopen(OpenMode::kSetDamagedAside).empty());
  EXPECT_TRUE(contents_of(*engine_) == all_);
}

// A file in the place of damaged/ stops the start between the two steps.
TEST_F(RocksdbBlobDamage, AKeyIsErasedOnlyOnceItsLossIsRemembered) {
  damage_value_of_d();
  write_file(kept_.parent_path(), "");
  EXPECT_FALSE(try_to_open(OpenMode::kSetDamagedAside).ok());
  fs::remove(kept_.parent_path());

  EXPECT_EQ(reopen().size(), 1U);
  expect_reads_of_d_to_fail();
  expect_loss(reopen(OpenMode::kSetDamagedAside), {"d"});
}

TEST_F(RocksdbBlobDamage, TheValuesOfALostTableFileLeaveTheDisk) {
  fs::remove(files_in(path_, ".sst").at(2));
  EXPECT_EQ(reopen(OpenMode::kSetDamagedAside).size(), 1U);
  all_.erase("c");
  expect_a_rewrite_to_remove_the_file();
  EXPECT_LT(bytes_of_blob_files(path_), 3 * all_["b"].size() + 10'000);

  engine_.reset();
  fs::remove(files_in(path_, ".sst").back());  // No table file refers to a blob file any more.
  reopen(OpenMode::kSetDamagedAside);
  ASSERT_TRUE(engine_->reclaim(Family::kData, "", above_all_keys()).ok());
  put_flushed(*engine_, {{"b", all_["b"]}});
  ASSERT_TRUE(engine_->reclaim(Family::kData, "", above_all_keys()).ok());
  reopen();
  EXPECT_LT(bytes_of_blob_files(path_), all_["b"].size() + 10'000);
}

}  // namespace
}  // namespace ringkv
