// A member's counts of the keys of an index, and builds that run side by side.
#include <gtest/gtest.h>

#include <string>

#include "tests/simulation/indexes/indexed_ring.h"

namespace ringkv::simulation {
namespace {

class IndexCounting : public testing::Test, public IndexedRing {
 protected:
  static ClientPut text_put(const std::string& key) {
    return {.bucket = "rows", .key = key, .change = PutValue{"text"}, .read_first = true};
  }
  std::string counts_at(char name) {
    return cat(progress_at(name).keys, " keys, ", progress_at(name).skipped, " skipped");
  }
  // n3 then needs a second for each of four steps.
  void begin_slow_build() {
    drop_index();
    fill("123", 1000);
    at('3').delay_disk(Lane::kRead, kSecond);
    change_index();
    await("half of the build", [this] { return progress_at('3').keys >= 500; });
  }
};

TEST_F(IndexCounting, FollowsEveryWriteAndSurvivesACrash) {
  write("123", {row_put("one", 'a'), row_put("two", 'a'), text_put("three")});
  EXPECT_EQ(counts_at('3'), "3 keys, 1 skipped");
  EXPECT_EQ(progress_at('3').skipped_example,
            "key 'three' is skipped, because its value is not a JSON object");

  write("123", {text_put("two"), {.bucket = "rows", .key = "three", .change = Delete(), .read_first = true}});
  restart('3');

  EXPECT_EQ(counts_at('3'), "2 keys, 1 skipped");
  EXPECT_EQ(progress_at('3').skipped_example, "one key was skipped, because its value is not a JSON object");
  EXPECT_EQ(at('3').figures().at("indexes.checking"), 0);
}

TEST_F(IndexCounting, IsExactUnderWritesDuringABuild) {
  begin_slow_build();

  mail.open({.rounds = "123"});
  for (int i = 0; i < 40; ++i) begin('1', text_put(cat("new", i)));
  await("the build", [this] { return progress_at('3').ready; });
  pass(5 * kSecond);

  EXPECT_EQ(counts_at('3'), "1040 keys, 40 skipped");
}

TEST_F(IndexCounting, FollowsADroppedPartition) {
  write("123", {row_put("k", 'a')});
  move_to("345");

  hand_over('1');
  pass(kSecond);

  EXPECT_EQ(counts_at('1'), "0 keys, 0 skipped");
}

TEST_F(IndexCounting, GoesOnBesideNewIndexes) {
  begin_slow_build();
  const double share = progress_at('3').share_done;
  BucketInfo other = indexed_rows();
  other.name = "zeta";

  EXPECT_EQ(ask_at('1', ClientCreateBucket{other}).status, Status());
  EXPECT_EQ(ask_at('1', ClientChangeBucket{"rows", {.indexes = {{"second", {"status"}}}}}).status, Status());
  const auto all_at_3 = [this] { return at('3').life()->index_check().progress(); };
  await("the empty index", [&] { return all_at_3().size() == 3 && all_at_3().back().ready; });

  EXPECT_GE(progress_at('3').share_done, share);
  EXPECT_FALSE(progress_at('3').ready);
  pass(10 * kSecond);
  EXPECT_EQ(all_at_3().at(1).keys, 1000U);
  EXPECT_EQ(state_of_entries(at('3')), "exact");
}

TEST_F(IndexCounting, MakesHealthWarnOfABuildThatKeepsFailing) {
  begin_slow_build();
  at('3').delay_disk(Lane::kRead, Duration());
  const auto health = [this] {
    return *get_body<ClusterStatus>(ask_at('1', ClientStatus{.check_health = true}).body).health;
  };

  await("three failures", [this] {
    at('3').fail_disk(DiskCall::kGet, 1, DiskError::kInputOutput);
    return !progress_at('3').failure.empty();
  });

  const ClusterHealth failing = health();
  EXPECT_TRUE(failing.healthy);
  EXPECT_TRUE(
      failing.warnings.back().starts_with("n3 keeps failing to build index 'by-status' of bucket 'rows'"))
      << failing.warnings.back();
  await("the build", [this] { return progress_at('3').ready; });
  EXPECT_EQ(progress_at('3').failure, "");
}

}  // namespace
}  // namespace ringkv::simulation
