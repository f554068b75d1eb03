#include "node/cluster_health.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

namespace ringkv {
namespace {

// Members n1, n2, ... in racks of their own, with 16 partitions that they own in turn. All of them are well.
class JudgeHealth : public testing::Test {
 protected:
  void make_members(uint16_t count) {
    if (count == 0) FAIL() << "a ring needs a member";
    ring_.open = true;
    ring_.buckets = {BucketDescription()};
    ring_.secret = std::string(32, 's');
    for (uint64_t number = 1; number <= count; ++number) {
      const std::string name = "n" + std::to_string(number);
      ring_.members.push_back({.node = NodeId{number}, .disk = DiskId{number}, .name = name, .rack = name});
    }
    for (uint16_t partition = 0; partition < 16; ++partition) ring_.owners.push_back(partition % count);
    conditions_.assign(count, {.report = TransferReport()});
  }
  void stop(size_t number) { conditions_.at(number - 1) = {.report = {}, .is_down = true}; }
  void fill_disk(size_t number) { report_of(number).paused = "the disk is full"; }
  void lose(size_t number, const std::vector<uint32_t>& partitions) {
    report_of(number).to_refill = partitions.size();
    report_of(number).partitions_to_refill = partitions;
  }
  TransferReport& report_of(size_t number) { return *conditions_.at(number - 1).report; }
  ClusterHealth health(const PutSettings& settings = {}) const {
    return judge_health(Ring(ring_), NodeId{1}, conditions_, settings);
  }

  RingDescription ring_;
  std::vector<MemberCondition> conditions_;
};

TEST_F(JudgeHealth, AClusterWithoutProblemsHasNoWarnings) {
  make_members(3);
  EXPECT_TRUE(health().healthy);
  EXPECT_EQ(health().summary,
            "The cluster is healthy: all 3 nodes are up, and all keys can be read and written.");
  EXPECT_TRUE(health().warnings.empty());
}

TEST_F(JudgeHealth, SeveralMembersWithOneCopyAreAWarning) {
  ring_.replicas = 1;
  make_members(2);
  EXPECT_TRUE(health().healthy);
  EXPECT_EQ(
      health().warnings,
      std::vector<std::string>{"each key has only one copy, so the loss of any of the 2 members loses keys; "
                               "run `kvctl plan replicas 2` and `kvctl plan commit`"});
}

TEST_F(JudgeHealth, UnusedLabelsOfRunningMembersAreAFewWarnings) {
  make_members(3);
  for (MemberCondition& condition : conditions_)
    condition.unused_labels = {.rack = "z", .host = "big", .weight = 2};
  EXPECT_TRUE(health().healthy);
  ASSERT_EQ(health().warnings.size(), 6U);
  EXPECT_TRUE(health().warnings.front().ends_with("`kvctl plan rack n1 z` and `kvctl plan commit`"));
  EXPECT_TRUE(health().warnings.back().starts_with("in all, 9 labels differ"));
  conditions_.back().report.reset();
  EXPECT_TRUE(health().warnings.back().starts_with("in all, 6 labels differ"));
}

TEST_F(JudgeHealth, TheFullestGroupIsOneWarning) {
  make_members(3);
  report_of(1).fullest_group_percent = 55;
  report_of(2).fullest_group_percent = 62;
  report_of(2).fullest_group_partition = 9;
  EXPECT_TRUE(health().healthy);
  EXPECT_EQ(health().warnings, std::vector<std::string>{
                                   "a group of an ordered bucket in partition 9 has reached 62% of its size "
                                   "limit; add a month or a number to the group's name"});
}

TEST_F(JudgeHealth, OneOfThreeDownIsAWarningAndTwoAreAnOutage) {
  make_members(3);
  stop(2);
  EXPECT_TRUE(health().healthy);
  EXPECT_TRUE(
      health().summary.starts_with("The cluster serves reads and writes for all keys, but n2 is down;"));
  stop(3);
  EXPECT_FALSE(health().healthy);
  EXPECT_TRUE(health().summary.starts_with(
      "The cluster cannot serve reads or writes for any key because n2 and n3 are down;"));
}

// The other end may run a release that reports no links.
TEST_F(JudgeHealth, OneEndsReportOfACutLinkIsAWarningWhileTheOtherEndIsRunning) {
  make_members(3);
  report_of(3).cut_off_from = {2, 3, 99};
  EXPECT_EQ(
      health().summary,
      "The cluster serves reads and writes for all keys, but n2 and n3 can't reach each other, although "
      "both are running; check the network between them.");
  stop(2);
  EXPECT_TRUE(health().cut_links.empty());
  EXPECT_EQ(health().warnings.size(), 1U);
}

TEST_F(JudgeHealth, CutLinksOfTheNodeAskedAreTheReasonOfItsOutage) {
  make_members(5);
  stop(2);
  stop(3);
  report_of(1).cut_off_from = {2, 3};
  report_of(4).cut_off_from = {5};
  EXPECT_EQ(health().reasons,
            std::vector<std::string>{"n1 and each of n2 and n3 can't reach each other, although all are "
                                     "running; check the network between them"});
  ASSERT_EQ(health().warnings.size(), 1U);
  EXPECT_TRUE(health().warnings[0].starts_with("n4 and n5 can't reach each other"));
}

TEST_F(JudgeHealth, TheReportOfCutLinksIsBoundedWithAHundredMembers) {
  make_members(100);
  for (uint64_t one = 2; one <= 50; ++one) {
    for (uint64_t other = 51; other <= 100; ++other) report_of(one).cut_off_from.push_back(other);
  }
  const ClusterHealth split = health();
  EXPECT_EQ(split.cut_links.size(), 100U);
  ASSERT_EQ(split.warnings.size(), 4U);
  EXPECT_TRUE(split.warnings[0].starts_with("n2 and each of n51, n52, n53, n54, n55 and 45 more can't"));
  EXPECT_EQ(split.warnings[3], "the members of 2300 more pairs can't reach each other; check the network");
}

TEST_F(JudgeHealth, NamesTheUnavailablePartitions) {
  make_members(3);
  stop(3);
  EXPECT_TRUE(health().unavailable_partitions.empty());
  lose(2, {4, 9});
  EXPECT_EQ(health().unavailable_partitions, (std::vector<uint32_t>{4, 9}));
  fill_disk(1);
  EXPECT_EQ(health().unavailable_partitions.size(), 16U);
}

TEST_F(JudgeHealth, AMemberThatIsBeingReplacedNeedNotBeStarted) {
  make_members(3);
  stop(3);
  ring_.members[2].status = MemberStatus::kLeaving;
  EXPECT_EQ(health().warnings,
            std::vector<std::string>{"the ring is being changed; follow it with `kvctl plan show`"});
}

TEST_F(JudgeHealth, FallbackNodesTakeWritesButServeNoReads) {
  make_members(4);
  stop(2);
  stop(3);
  EXPECT_EQ(health().unreadable_partitions, 8U);
  EXPECT_EQ(health().unwritable_partitions, 0U);
  EXPECT_TRUE(health().summary.starts_with("The cluster cannot serve reads for about 50% of the keys"));
  EXPECT_EQ(health({.hints_enabled = false}).unwritable_partitions, 8U);
}

TEST_F(JudgeHealth, OnlyPartitionsThatTooManyOwnersLackAreUnreadable) {
  make_members(3);
  lose(2, {1, 2});
  lose(3, {3, 4});
  EXPECT_TRUE(health().healthy);
  lose(3, {2, 3});
  EXPECT_EQ(health().unreadable_partitions, 1U);
  EXPECT_TRUE(health().reasons.at(0).starts_with("n2 and n3 are still catching up"));
}

TEST_F(JudgeHealth, FullDisksStopWritesButNotReads) {
  make_members(3);
  fill_disk(2);
  EXPECT_TRUE(health().healthy);
  fill_disk(3);
  EXPECT_EQ(health().unreadable_partitions, 0U);
  EXPECT_EQ(health().unwritable_partitions, 16U);
}

TEST_F(JudgeHealth, AFullNodeHandsItsPutsOnIfTheOthersHaveRoom) {
  make_members(3);
  fill_disk(1);
  EXPECT_TRUE(health().summary.starts_with(
      "The cluster serves reads and writes for all keys, but n1 has too little"));
  fill_disk(2);
  EXPECT_TRUE(
      health().summary.starts_with("The cluster cannot serve writes for any key because n1 and n2 have too"));
}

TEST_F(JudgeHealth, ABucketWithAStricterQuorumIsNamed) {
  make_members(3);
  ring_.buckets.push_back({.name = "ledger", .write_quorum = 3});
  stop(3);
  EXPECT_TRUE(
      health().summary.starts_with("The cluster cannot serve writes for any key in bucket ledger because"));
}

TEST_F(JudgeHealth, AllBucketsThatFailAreNamed) {
  make_members(3);
  for (const char* name : {"locks", "names"})
    ring_.buckets.push_back({.name = name, .conflict = BucketConflict::kConsistent});
  ring_.buckets.push_back({.name = "ledger", .read_quorum = 3});
  stop(3);
  EXPECT_THAT(health().summary, testing::HasSubstr("serve reads for any key in bucket ledger because"));
  fill_disk(2);
  EXPECT_THAT(health().summary,
              testing::HasSubstr("serve writes for any key, or reads for any key in bucket ledger because"));
}

TEST_F(JudgeHealth, ConsistentBucketsLoseWritesWhereOthersLoseOnlyReads) {
  make_members(5);
  for (const char* name : {"locks", "names"})
    ring_.buckets.push_back({.name = name, .conflict = BucketConflict::kConsistent});
  stop(4);
  stop(5);
  EXPECT_THAT(health().summary, testing::ContainsRegex("serve reads for about ..% of the keys, or writes for "
                                                       "about ..% of the keys in buckets locks and names "));
  EXPECT_EQ(health().unwritable_partitions, health().unreadable_partitions);
}

TEST_F(JudgeHealth, LostVotesMatterOnlyBeforeTheFirstPut) {
  make_members(3);
  ring_.members[1].voter = false;
  stop(3);
  EXPECT_TRUE(health().healthy);
  EXPECT_EQ(health().warnings.size(), 3U) << "n3 is down, the ring can't change, and n2 has no vote";
  ring_.open = false;
  EXPECT_EQ(health().unreadable_partitions, 16U);
}

TEST_F(JudgeHealth, AConsistentBucketCountsNeitherHintsNorIncompleteOwners) {
  make_members(5);
  fill_disk(4);
  lose(3, {2});  // Its owners are n3, n4 and n5.
  EXPECT_TRUE(health().healthy);
  ring_.buckets.push_back({.name = "names", .conflict = BucketConflict::kConsistent});
  EXPECT_EQ(health().unavailable_partitions, std::vector<uint32_t>{2});
  EXPECT_EQ(health().reasons.size(), 2U) << "n4 is full, and n3 catches up";
  EXPECT_NE(health().summary.find("writes for about 6% of the keys in bucket names"), std::string::npos);
}

TEST_F(JudgeHealth, TheFirstPutWaitsForTheExpectedMembers) {
  make_members(2);
  EXPECT_TRUE(health({.first_members = {.expected = 3}}).healthy);
  ring_.open = false;
  EXPECT_EQ(health({.first_members = {.expected = 3}}).summary,
            "The cluster cannot serve writes for any key because only 2 of the 3 nodes of --bootstrap-expect "
            "have joined; start the others.");
}

TEST_F(JudgeHealth, ANewClusterServesNothingUntilAMajorityOfNHasJoined) {
  const PutSettings with_peer_port{.first_members = {.needs_majority = true}};
  make_members(1);
  EXPECT_TRUE(health(with_peer_port).healthy);
  ring_.open = false;
  EXPECT_TRUE(health().healthy);

  const ClusterHealth alone = health(with_peer_port);

  EXPECT_FALSE(alone.healthy);
  EXPECT_EQ(alone.unreadable_partitions, alone.partitions);
  EXPECT_EQ(alone.unwritable_partitions, alone.partitions);
  EXPECT_NE(alone.summary.find("it needs 2 members to begin, and has 1"), std::string::npos) << alone.summary;
}

TEST_F(JudgeHealth, PartitionsThatAreBeingTakenOverCountOnlyAfterTheSwitch) {
  make_members(4);
  ring_.change = {.members = ring_.members, .owners = ring_.owners, .replicas = 3};
  ring_.change->owners[0] = 3;  // n4 takes the place of n1 in partition 0, beside n2 and n3
  lose(4, {0});
  report_of(4).to_take_over = 1;
  stop(2);
  EXPECT_TRUE(health().healthy) << health().summary;
  ring_.change->switched = true;
  EXPECT_FALSE(health().healthy);
}

}  // namespace
}  // namespace ringkv
