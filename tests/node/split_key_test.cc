#include "ringkv/split_key.h"

#include <gtest/gtest.h>

#include <limits>
#include <memory>
#include <string>
#include <vector>

#include "ringkv/db.h"
#include "tests/storage/support/temp_directory.h"

namespace ringkv {
namespace {

class SplitKeys : public testing::Test {
 protected:
  const TempDirectory directory_;
  const std::unique_ptr<Db> db_ = *Db::open({.data_directory = (directory_.path() / "db").string(),
                                             .bootstrap = true,
                                             .replicas = 1,
                                             .durability = Durability::kBuffered});
  SplitKey key_{*db_, "k", 4};
};

TEST_F(SplitKeys, WriteToEachPartInTurnAndSumAllOfThem) {
  EXPECT_EQ(*key_.sum(), 0);
  for (int i = 0; i < 8; ++i) ASSERT_EQ(key_.increment(5), Status());
  for (const char* part : {"k#0", "k#1", "k#2", "k#3"})
    EXPECT_EQ(db_->get(part)->values, std::vector<std::string>{"10"});
  EXPECT_EQ(*key_.sum(), 40);
  EXPECT_EQ(*SplitKey(*db_, "k", 9).sum(), 40);
  ASSERT_EQ(key_.remove(), Status());
  EXPECT_EQ(*key_.sum(), 0);
}

TEST_F(SplitKeys, RefuseOnlyASumThatDoesNotFit) {
  constexpr int64_t kLargest = std::numeric_limits<int64_t>::max();
  ASSERT_TRUE(db_->increment("k#0", kLargest).ok());
  ASSERT_TRUE(db_->increment("k#1", 1).ok());
  EXPECT_EQ(key_.sum().status().message(), "key 'k': the sum of its parts needs more than 64 bits");
  ASSERT_TRUE(db_->increment("k#2", -1).ok());
  EXPECT_EQ(*key_.sum(), kLargest);
}

TEST_F(SplitKeys, GiveTheUnionOfTheirMembersAlsoAfterTheNumberOfPartsHasGrown) {
  SplitKey grown(*db_, "k", 7);
  for (const char* member : {"d", "c", "b", "a"}) {
    ASSERT_EQ(key_.add_member(member), Status());
    ASSERT_EQ(grown.add_member(member), Status());
  }
  for (const char* member : {"b", "c"}) ASSERT_EQ(grown.remove_member(member), Status());
  EXPECT_EQ(*grown.members(), (std::vector<std::string>{"a", "d"}));
}

TEST_F(SplitKeys, GiveTheNewestValue) {
  EXPECT_EQ(*key_.newest(), std::nullopt);
  for (const char* value : {"z", "y", "", "x", "w", "v"}) {
    ASSERT_EQ(key_.put(value), Status());
    EXPECT_EQ(*key_.newest(), value);
  }
}

TEST_F(SplitKeys, NameAPartThatHoldsSomethingElse) {
  ASSERT_TRUE(db_->put("k#2", "text").ok());
  EXPECT_EQ(key_.sum().status().message(), "key 'k#2' does not hold one integer");
  EXPECT_EQ(key_.members().status().message(), "key 'k#2' holds a string, not a set");
  EXPECT_EQ(key_.newest().status().message(), "key 'k#2' holds a value without a time");
}

TEST_F(SplitKeys, RefuseEveryCallWithAWrongNumberOfParts) {
  for (const uint32_t parts : {0U, kSplitPartsMax + 1}) {
    SplitKey key(*db_, "k", parts);
    for (const Status& status : {key.increment(), key.sum().status(), key.add_member("m"),
                                 key.remove_member("m"), key.put("v"), key.remove()})
      EXPECT_EQ(status.message(), "key 'k': a split key has 1 to 1024 parts, not " + std::to_string(parts));
  }
}

}  // namespace
}  // namespace ringkv
