// The check that builds, cleans and verifies a member's entries.
#include <gtest/gtest.h>

#include "tests/simulation/indexes/indexed_ring.h"

namespace ringkv::simulation {
namespace {

class IndexBuilds : public testing::Test, public IndexedRing {
 protected:
  void await_index_at(char name) {
    await("the index", [&] { return !progress_at(name).index.empty(); });
  }
};

TEST_F(IndexBuilds, BeginAgainForANewIndexOfTheSameName) {
  write("123", {row_put("k", 'a')});

  isolate('3');
  drop_index();
  change_index({"status"});
  reconnect();
  pass(5 * kSecond);

  EXPECT_EQ(ring_at('3').epoch(), ring_at('1').epoch());
  EXPECT_EQ(state_of_entries(at('3')), "exact");
}

TEST_F(IndexBuilds, WaitForEarlierBatches) {
  drop_index();
  pass(kSecond);
  mail.open({.rounds = "123"});
  at('3').stall_disk(2 * kSecond);
  EXPECT_EQ(end(begin('1', row_put("under way", 'a'))).status, Status());
  EXPECT_EQ(end(begin('1', row_put("staged", 'a'))).status, Status());

  change_index();
  pass(5 * kSecond);

  EXPECT_EQ(entries_on(at('3')).size(), 2U);
}

// One batch holds both writes, and the bucket has no index during the second one.
TEST_F(IndexBuilds, ForgetAChangeFromBeforeTheDropOfTheLastIndex) {
  mail.open({.rounds = "123"});
  at('3').stall_disk(20 * kSecond);
  EXPECT_EQ(end(begin('1', row_put("under way", 'a'))).status, Status());
  EXPECT_EQ(end(begin('1', row_put("k", 'a'))).status, Status());
  drop_index();
  pass(kSecond);
  EXPECT_EQ(end(begin('1', row_put("k", 'b'))).status, Status());

  change_index();
  pass(25 * kSecond);

  EXPECT_EQ(state_of_entries(at('3')), "exact");
}

// The partition may come back before the former owner has dropped it.
TEST_F(IndexBuilds, IncludeFormerPartitions) {
  drop_index();
  write("123", {row_put("k", 'a')});
  move_to("345");

  change_index();
  pass(kSecond);

  EXPECT_EQ(entries_on(at('1')).size(), 1U);
}

// The worker finds an entry missing, and a write makes it obsolete before the correction.
TEST_F(IndexBuilds, LetTheCommitThreadDecide) {
  write("123", {row_put("k", 'a')});
  lose_entry('3');
  EXPECT_EQ(listed("312"), "k");
  mail.open({.rounds = "123"});
  at('3').delay_disk(Lane::kRead, kSecond);
  const Reply scrub = begin('3', ClientScrub());
  pass(kSecond / 10);
  at('3').delay_disk(Lane::kRead, Duration());

  at('3').stall_disk(2 * kSecond);
  EXPECT_EQ(end(begin('1', row_put("k", 'b'))).status, Status());

  EXPECT_EQ(get_body<ScrubReport>(end(scrub).body).index_corrections, 0U);
  EXPECT_EQ(state_of_entries(at('3')), "exact");
}

TEST_F(IndexBuilds, AreReadyOnlyAfterTheirCommit) {
  drop_index();
  write("123", {row_put("k", 'a')});
  at('3').delay_disk(Lane::kRead, kSecond);
  change_index();
  await_index_at('3');
  pass(kSecond / 10);

  at('3').stall_disk(3 * kSecond);
  await("the build", [this] { return progress_at('3').ready; });

  EXPECT_EQ(entries_on(at('3')).size(), 1U);
}

TEST_F(IndexBuilds, CleanUpAfterADroppedPartition) {
  write("123", {row_put("k", 'a')});
  move_to("345");

  hand_over('1');
  pass(kSecond);

  EXPECT_EQ(entries_on(at('1')).size(), 0U);
  EXPECT_EQ(listed("45"), "k");
}

TEST_F(IndexBuilds, BeginAgainAfterDamage) {
  write("13", {row_put("k", 'a')});
  const Boot boot = at('3').life()->boot();

  at('3').damage(Family::kIndexes);
  EXPECT_NE(listed("23"), "");
  await("the next boot", [&] { return at('3').serving() && at('3').life()->boot() != boot; });
  pass(5 * kSecond);

  EXPECT_EQ(at('3').life()->wholeness().incomplete(), 0U);
  EXPECT_EQ(listed("23"), "k");
}

TEST_F(IndexBuilds, GoOnFromTheirPositionAfterACrash) {
  drop_index();
  fill("123", 1000);
  at('3').delay_disk(Lane::kRead, kSecond);
  change_index();
  await("half of the build", [this] { return progress_at('3').keys >= 500; });
  pass(kSecond / 10);
  const IndexProgress before = progress_at('3');
  ASSERT_FALSE(before.ready);

  at('3').kill();
  at('3').start();
  await("the store", [this] { return at('3').life() != nullptr; });

  EXPECT_GE(progress_at('3').share_done, before.share_done);
  pass(5 * kSecond);
  EXPECT_EQ(progress_at('3').keys, 1000U);
  EXPECT_EQ(state_of_entries(at('3')), "exact");
}

TEST_F(IndexBuilds, PauseWhileTheDiskIsFull) {
  drop_index();
  write("123", {row_put("k", 'a')});
  at('3').set_space({.free_bytes = 1 << 20});
  pass(6 * kSecond);

  change_index();
  EXPECT_EQ(listed("123"), "k");
  EXPECT_EQ(entries_on(at('3')).size(), 0U);

  at('3').set_space({});
  await("the build", [this] { return progress_at('3').ready; });
  EXPECT_EQ(entries_on(at('3')).size(), 1U);
}

TEST_F(IndexBuilds, LeaveNoEntriesOfADroppedIndexOrBucket) {
  write("123", {row_put("k", 'a')});
  drop_index();
  pass(kSecond);
  EXPECT_EQ(entries_on(at('3')).size(), 0U);

  change_index();
  pass(kSecond);
  EXPECT_EQ(entries_on(at('3')).size(), 1U);

  EXPECT_EQ(ask_at('1', ClientDropBucket{"rows"}).status, Status());
  pass(kSecond);
  EXPECT_EQ(entries_on(at('3')).size(), 0U);
}

TEST_F(IndexBuilds, ReportTheCorrectionsOfAScrub) {
  write("123", {row_put("k", 'a')});
  lose_entry('3', entries_on(at('3')).at(0) + "-stray");
  EXPECT_EQ(state_of_entries(at('3')), "index by-status lacks key 'k'");

  EXPECT_EQ(get_body<ScrubReport>(end(begin('3', ClientScrub())).body).index_corrections, 2U);

  EXPECT_EQ(state_of_entries(at('3')), "exact");
  EXPECT_EQ(get_body<ScrubReport>(end(begin('3', ClientScrub())).body).index_corrections, 0U);
}

class PeriodicIndexChecks : public testing::Test, public IndexedRing {
 protected:
  static constexpr Duration kInterval = 40 * kSecond;

  PeriodicIndexChecks()
      : IndexedRing({.members = "123", .owners = "123", .bucket = indexed_rows(), .adjust = [](auto& node) {
                       node.scrub_interval = kInterval;
                     }}) {
    write("123", {row_put("k", 'a')});
  }
};

TEST_F(PeriodicIndexChecks, RestoreAMissingEntry) {
  lose_entry('3');
  EXPECT_EQ(entries_on(at('3')).size(), 0U);

  pass(kInterval);

  EXPECT_EQ(entries_on(at('3')).size(), 1U);
  EXPECT_EQ(at('3').figures().at("indexes.corrections"), 1);
}

TEST_F(PeriodicIndexChecks, GoOnAfterTheClocksWereAhead) {
  set_all_clocks_wrong_by(std::chrono::hours(24));
  pass(kInterval);
  set_all_clocks_wrong_by(Duration());
  lose_entry('3');

  pass(kInterval);

  EXPECT_EQ(entries_on(at('3')).size(), 1U);
}

}  // namespace
}  // namespace ringkv::simulation
