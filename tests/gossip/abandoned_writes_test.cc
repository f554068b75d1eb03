#include "gossip/abandoned_writes.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace ringkv {
namespace {

class AbandonedWritesTest : public testing::Test {
 protected:
  static constexpr DiskId kDisk{7};

  AbandonedWritesTest() {
    ring_.replicas = 3;
    ring_.members = {{.node = {1}, .disk = kDisk, .name = "n1"}};
  }

  static PeerHello hello_with(std::vector<PastBoot> past) {
    return {.node = {1}, .disk = kDisk, .boot = {99}, .name = "n1", .past_boots = std::move(past)};
  }
  // Boots `latest`, `latest` - 1 and so on, with five writes each.
  static std::vector<PastBoot> full_list(uint64_t latest) {
    std::vector<PastBoot> past;
    while (past.size() < kPastBootsMax) past.push_back({{latest--}, 5});
    return past;
  }
  bool refuses(std::vector<PastBoot> past) const {
    return writes_.check(hello_with(std::move(past)), ring_).code() == StatusCode::kForbidden;
  }

  RingDescription ring_;
  AbandonedWrites writes_;
};

TEST_F(AbandonedWritesTest, RefusesTheWritesOfABootThatALaterOneLacked) {
  writes_.accept(hello_with({{{1}, 5}}), {{2}, {1}});

  EXPECT_TRUE(refuses({{{2}, 1}, {{1}, 5}}));
  EXPECT_FALSE(refuses({{{2}, 0}, {{1}, 5}})) << "that boot wrote nothing";
  EXPECT_FALSE(refuses({{{99}, 3}, {{1}, 5}})) << "the directory that it last ran from";
  EXPECT_FALSE(refuses({{{1}, 4}})) << "a still older copy";
  EXPECT_FALSE(refuses({})) << "an older release";
}

TEST_F(AbandonedWritesTest, RefusesALaterSnapshotOfTheSameBoot) {
  writes_.accept(hello_with({{{1}, 5}}), {{1}});

  EXPECT_TRUE(refuses({{{1}, 6}}));
  EXPECT_FALSE(refuses({{{1}, 5}}));
}

TEST_F(AbandonedWritesTest, AcceptsABackupAfterADamagedFileWasSetAside) {
  writes_.accept(hello_with({{{1}, 5}}), {{1}});
  EXPECT_FALSE(writes_.accept(hello_with({}), {{2}, {1}}).has_value());
  writes_.accept(hello_with({{{3}, 2}, {{2}, 0}, {{1}, 0}}), {{3}, {2}, {1}});

  EXPECT_FALSE(refuses({{{2}, 9}, {{1}, 5}}));
}

TEST_F(AbandonedWritesTest, ConcludesNothingAboutBootsThatAreOlderThanAFullList) {
  writes_.accept(hello_with(full_list(40)), {{41}, {30}, {10}});

  EXPECT_TRUE(refuses({{{41}, 1}}));
  EXPECT_FALSE(refuses({{{10}, 1}}));
}

TEST_F(AbandonedWritesTest, RefusesNothingWhereEachKeyHasOneCopy) {
  writes_.accept(hello_with({{{1}, 5}}), {{1}});
  ring_.replicas = 1;

  EXPECT_FALSE(refuses({{{1}, 6}}));
}

TEST_F(AbandonedWritesTest, StaysBoundedAndIsStoredOnlyWhenItChanges) {
  for (uint64_t latest = 20; latest < 1000; ++latest)
    ASSERT_TRUE(writes_.accept(hello_with(full_list(latest)), {{latest}}).has_value());

  EXPECT_FALSE(writes_.accept(hello_with(full_list(999)), {{999}}).has_value());
  EXPECT_EQ(writes_.encode().size(), 5 + 1 + 8 + 1 + 9 * AbandonedWrites::kBootsMax);
  EXPECT_FALSE(writes_.keep_members(ring_).has_value());
  ring_.members[0].disk = {8};
  EXPECT_TRUE(writes_.keep_members(ring_).has_value());
  EXPECT_EQ(writes_.encode().size(), 5U + 1);
}

// Disk 7 holds five writes of boot 1, and none of boot 2. Every later release must read these bytes.
TEST_F(AbandonedWritesTest, ReadsFormat1AndRefusesItDamaged) {
  std::string bytes(
      "\x01\x9b\xfe\xd0\xb7"
      "\x01\x07\0\0\0\0\0\0\0\x02"
      "\x01\0\0\0\0\0\0\0\x05"
      "\x02\0\0\0\0\0\0\0\0",
      33);

  ASSERT_EQ(writes_.load(bytes), Status());

  EXPECT_TRUE(refuses({{{2}, 1}}));
  EXPECT_FALSE(refuses({{{1}, 5}}));
  bytes.back() = 1;
  EXPECT_EQ(AbandonedWrites().load(bytes).code(), StatusCode::kCorruption);
}

}  // namespace
}  // namespace ringkv
