// Steps of a scan within one group of an ordered bucket.
#include "storage/scan_bounds.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "base/text.h"
#include "storage/scan.h"
#include "tests/storage/support/sample_records.h"
#include "tests/storage/support/store_fixture.h"

namespace ringkv {
namespace {

class GroupSteps : public testing::Test {
 protected:
  using Keys = std::vector<std::string>;

  GroupSteps() {
    for (const char* key : {"ada", "bob/1", "bob/2"}) stage(key);
    for (int i = 1; i <= 7; ++i) stage(cat("ada/", i));
    EXPECT_TRUE(fixture_.commit().ok());
  }

  static Place place(const std::string& key) {
    return place_of({.partitions = kTestPartitions}, "mail#0/2f", key);
  }

  void stage(const std::string& key) {
    RecordStore& store = *fixture_.store;
    const Record record = sample::record_of(sample::value(store.next_dot(), "v"));
    store.stage(place(key), store.encoded(place(key), key, record), {});
  }

  static ScanStep step_in(const std::string& from, const std::string& until, bool reverse) {
    return {.bucket = "mail#0/2f",
            .prefix = "ada/",
            .partitions = {place("ada").partition},
            .ring_partitions = kTestPartitions,
            .records_max = 2,
            .bounds = {place(from).storage_key, place(until).storage_key, reverse}};
  }

  // With sums, every step must have added up the whole leaf.
  Keys keys_of_steps(ScanStep step) {
    const LeafId leaf = place("ada").leaf;
    const LeafSums sums = step.sum_leaves ? LeafSums{{leaf, fixture_.store->leaves().at(leaf)}} : LeafSums();
    Keys keys;
    for (bool at_end = false; !at_end;) {
      const Result<ScanSlice> slice = scan_slice(*fixture_.engine, step);
      if (!slice.ok()) return {slice.status().to_string()};
      EXPECT_LE(slice->records.size(), step.records_max);
      EXPECT_TRUE(slice->records.empty() || slice->sums == sums);
      for (const ScanRecord& record : slice->records)
        keys.emplace_back(record.storage_key.substr(record.storage_key.size() - 5));
      step.after = slice->last;
      at_end = slice->at_end;
    }
    return keys;
  }

  StoreFixture fixture_;
};

TEST_F(GroupSteps, IncludeTheLowerBoundAndExcludeTheUpperInBothDirections) {
  for (const bool sum_leaves : {false, true}) {
    ScanStep step = step_in("ada/2", "ada/7", false);
    step.sum_leaves = sum_leaves;
    EXPECT_EQ(keys_of_steps(step), (Keys{"ada/2", "ada/3", "ada/4", "ada/5", "ada/6"}));
    step.bounds.reverse = true;
    EXPECT_EQ(keys_of_steps(step), (Keys{"ada/6", "ada/5", "ada/4", "ada/3", "ada/2"}));
  }
}

TEST_F(GroupSteps, FindNothingBetweenBoundsThatMeetOrCross) {
  for (const bool reverse : {false, true}) {
    EXPECT_EQ(keys_of_steps(step_in("ada/3", "ada/3", reverse)), Keys());
    EXPECT_EQ(keys_of_steps(step_in("ada/5", "ada/3", reverse)), Keys());
  }
}

TEST_F(GroupSteps, ReadNothingOutsideTheirBounds) {
  for (const char* key : {"ada/1", "ada/6"})
    fixture_.disk.damage(Family::kData, place(key).storage_key, place(key).storage_key);
  EXPECT_EQ(keys_of_steps(step_in("ada/2", "ada/5", false)), (Keys{"ada/2", "ada/3", "ada/4"}));
  EXPECT_EQ(keys_of_steps(step_in("ada/2", "ada/5", true)), (Keys{"ada/4", "ada/3", "ada/2"}));
}

TEST_F(GroupSteps, ShareATokenButNoTagHashOrIdentity) {
  const Place one = place("ada/1");
  const Place other = place("ada/2");
  EXPECT_EQ(one.token, other.token);
  EXPECT_NE(one.tag, other.tag);
  EXPECT_NE(one.identity, other.identity);
  const Record bare{sample::context({{sample::kA, 1}}), {}};
  EXPECT_NE(fixture_.store->encoded(one, "ada/1", bare).head.hash,
            fixture_.store->encoded(other, "ada/2", bare).head.hash);
}

TEST(ScanBounds, OfAPrefixOfHighestBytesStayWithinItsToken) {
  const std::string lower = ringkv::storage_key(Token{7}, "b#0/ff", "\xff\xff");
  const ScanBounds bounds{lower, position_behind_prefix(lower)};
  EXPECT_TRUE(bounds.contains(lower + "\xff\xff"));
  EXPECT_FALSE(bounds.contains(ringkv::storage_key(Token{7}, "b#0/ff", "\xff\xfe")));
  EXPECT_FALSE(bounds.contains(ringkv::storage_key(Token{7}, "c", "k")));
  EXPECT_EQ(bounds.only_token(), std::optional<Token>(7));
}

}  // namespace
}  // namespace ringkv
