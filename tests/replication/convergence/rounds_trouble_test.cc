// Rounds whose source is silent, slow, busy or loses data, or whose own disk is full.
#include <gtest/gtest.h>

#include "tests/replication/support/round_samples.h"

namespace ringkv {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

TEST(Rounds, GiveUpASilentSourceAndTryAgainSoon) {
  RoundFixture cluster(2, seconds(10));
  cluster.hold = any<RoundDigests>();
  cluster.run_for(milliseconds(6500));
  EXPECT_EQ(cluster.statistics(1).rounds_failed, 1U);
  EXPECT_EQ(cluster.statistics(1).rounds, 0U);
  cluster.hold = nullptr;
  cluster.run_for(milliseconds(1500));
  EXPECT_EQ(cluster.statistics(1).rounds, 1U);
}

TEST(Rounds, WaitForALargeRecordAsLongAsASlowLinkTakes) {
  RoundFixture cluster(2, kNever);
  cluster.put(1, "large", std::string(8 << 20, 'x'));
  for (int i = 0; i < 20; ++i) cluster.put(1, "behind it " + std::to_string(i), "x");
  cluster.run();
  cluster.hold = any<RoundSlice>();
  const uint64_t request = cluster.repair(2);
  cluster.run_for(seconds(30), milliseconds(100));
  cluster.hold = nullptr;
  cluster.run_for(seconds(5), milliseconds(100));
  ASSERT_TRUE(cluster.answers.contains(request));
  EXPECT_FALSE(get_body<RepairReport>(cluster.answers[request].body).partial);
}

TEST(Rounds, GiveUpASourceThatIsOnlyEverBusy) {
  RoundFixture cluster(2, kNever);
  cluster.put(1, "a", "x");
  cluster.run();
  cluster.hold = any<RoundSlice>();
  const uint64_t request = cluster.repair(2);
  for (int i = 0; i < 120; ++i) {
    cluster.run_for(milliseconds(100), milliseconds(100));
    for (RoundFixture::Letter& letter : cluster.in_flight) {
      if (auto* slice = std::get_if<RoundSlice>(&letter.message))
        *slice = {.round = slice->round, .status = overloaded("busy")};
    }
    const auto held = std::exchange(cluster.hold, nullptr);
    cluster.run();
    cluster.hold = held;
  }
  ASSERT_TRUE(cluster.answers.contains(request));
  EXPECT_TRUE(get_body<RepairReport>(cluster.answers[request].body).partial);
}

// Every question has its time, whoever is silent.
TEST(Rounds, NeverWaitForEver) {
  const std::vector<std::function<bool(const RoundFixture::Letter&)>> lost = {
      any<RoundDigests>(), any<RoundLeaves>(), any<RoundSlice>(), any<RoundWalk>()};
  for (const auto& hold : lost) {
    RoundFixture cluster(2, kNever);
    cluster.put(1, "a", "x");
    cluster.run();
    cluster.hold = hold;
    const uint64_t request = cluster.repair(2);
    cluster.run_for(seconds(12), milliseconds(100));
    ASSERT_TRUE(cluster.answers.contains(request));
    const auto& report = get_body<RepairReport>(cluster.answers[request].body);
    EXPECT_TRUE(report.partial);
    ASSERT_EQ(report.problems.size(), 1U);
    EXPECT_NE(report.problems[0].find("n1"), std::string::npos);
  }
}

TEST(Rounds, APartitionThatFailsHoldsUpNoOther) {
  RoundFixture cluster(2, kNever);
  for (const Partition partition : {2, 3, 4, 5}) cluster.put(1, key_in(partition), "x");
  cluster.run();
  RoundFixture::Node& first = cluster.node(1);
  const std::unique_ptr<Batch> batch = first.engine->new_batch();
  batch->put(Family::kData, RoundFixture::place(key_in(2)).storage_key, "damaged");
  ASSERT_TRUE(first.engine->write(*batch, true).ok());

  const RepairReport report = cluster.repaired(2);

  EXPECT_TRUE(report.partial);
  ASSERT_EQ(report.problems.size(), 1U);
  EXPECT_NE(report.problems[0].find("partition 2"), std::string::npos) << report.problems[0];
  EXPECT_EQ(report.differences, 3U);
  for (const Partition partition : {3, 4, 5}) EXPECT_EQ(cluster.values(2, key_in(partition)).size(), 1U);
}

TEST(Rounds, RaiseNoFloorWhereARecordWasNotStored) {
  RoundFixture cluster(2, kNever);
  RoundFixture::Node& first = cluster.node(1);
  const Place place = place_of({.partitions = kTestPartitions}, "unknown", "a");
  Record record;
  record.versions = {{.dot = first.store->next_dot(), .value = "x"}};
  record.context = seen(record.versions[0].dot);
  first.store->stage(place, first.store->encoded(place, "a", record), {});
  cluster.run();

  EXPECT_TRUE(cluster.repaired(2).partial);

  EXPECT_FALSE(cluster.node(2).store->floor_covers(place.partition, record.versions[0].dot));
}

// What it had when its leaves were read may be what is missing now.
TEST(Rounds, EndWhenTheSourceHasLostDataMeanwhile) {
  RoundFixture cluster(2, kNever);
  const Dot dot = cluster.put(1, key_in(3), "x");
  cluster.put(2, key_in(3, 1), "y");
  cluster.copy(2, 1, key_in(3, 1));
  cluster.run();
  cluster.node(1).store->raise_floor(3, seen({cluster.node(2).store->actor(), 1}), {});
  cluster.hold = any<RoundWalk>();
  const uint64_t request = cluster.repair(2);
  cluster.run_for(milliseconds(300));
  cluster.node(1).store->reset_floor(3);
  cluster.hold = nullptr;
  cluster.run_for(milliseconds(300));

  ASSERT_TRUE(cluster.answers.contains(request));
  EXPECT_TRUE(get_body<RepairReport>(cluster.answers[request].body).partial);
  EXPECT_FALSE(cluster.node(2).store->floor_covers(3, dot));
}

TEST(Rounds, GoOnWhenTheSourceClosesALifeMeanwhile) {
  RoundFixture cluster(2, kNever);
  const Actor ended{NodeId{9}, Boot{9}};
  const Dot dot = cluster.put(1, key_in(3), "x");
  cluster.node(1).store->raise_floor(3, seen({ended, 1}), {});
  cluster.hold = any<RoundWalk>();
  cluster.repair(2);
  cluster.run_for(milliseconds(300));
  cluster.node(1).store->close_lives({ended});
  cluster.hold = nullptr;
  cluster.run_for(milliseconds(300));
  EXPECT_TRUE(cluster.node(2).store->floor_covers(3, dot));
}

TEST(Rounds, AskABusySourceAgain) {
  RoundFixture cluster(3, kNever);
  cluster.put(1, key_in(3), "x");
  cluster.run();
  RoundFixture::Node& first = cluster.node(1);
  first.store->raise_floor(3, seen({{NodeId{9}, Boot{9}}, 1}), {});  // staged: walks wait
  cluster.hold = any<RoundWalk>();
  const uint64_t request = cluster.repair(2);
  cluster.run_for(milliseconds(200));
  first.store->raise_floor(3, seen({{NodeId{9}, Boot{9}}, 2}), {});
  for (size_t i = 0; i < RoundSource::kWalksMax; ++i) {
    cluster.receive({NodeId{3}, NodeId{1}, RoundWalk{.round = i + 1, .partition = 3}});
  }
  cluster.hold = nullptr;
  cluster.run_for(milliseconds(400));

  ASSERT_TRUE(cluster.answers.contains(request));
  EXPECT_FALSE(get_body<RepairReport>(cluster.answers[request].body).partial);
  EXPECT_EQ(cluster.values(2, key_in(3)).size(), 1U);
}

TEST(Rounds, FetchNothingWhileTheDiskIsNearlyFull) {
  RoundFixture cluster(2, kNever);
  const Dot both = cluster.put_everywhere(key_in(9), "both");
  cluster.put(1, key_in(3), "x");
  cluster.run();
  cluster.node(2).convergence->refuse_puts("the disk is nearly full");

  const RepairReport refused = cluster.repaired(2);
  EXPECT_TRUE(refused.partial);
  EXPECT_NE(refused.problems.at(0).find("the disk is nearly full"), std::string::npos);
  EXPECT_TRUE(cluster.values(2, key_in(3)).empty());
  EXPECT_TRUE(cluster.node(2).store->floor_covers(9, both)) << "what is equal costs nothing";

  cluster.node(2).convergence->take_puts();
  EXPECT_FALSE(cluster.repaired(2).partial);
  EXPECT_EQ(cluster.values(2, key_in(3)).size(), 1U);
}

}  // namespace
}  // namespace ringkv
