// L8: whatever is wrong with one node, clients soon fare no worse than if it were dead.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>

#include "tests/simulation/sick/mixed_load.h"

namespace ringkv::simulation {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::seconds;

// n1 gets the fault. `warning` is what health must say of it.
void expect_no_harm(bool serves_own_clients, const std::string& warning,
                    const std::function<void(MixedLoad&)>& fault) {
  for (const uint32_t nodes : {3, 5}) {
    SCOPED_TRACE(cat(nodes, " nodes"));
    MixedLoad load(nodes);
    for (uint32_t number = serves_own_clients ? 1 : 2; number <= nodes; ++number)
      load.add_client(number, false);
    load.add_client(2, /*route=*/true);
    load.pass(seconds(1));

    fault(load);
    load.pass(seconds(15));
    load.take_tally();
    load.pass(seconds(10));

    const MixedLoad::Tally tally = load.take_tally();
    EXPECT_EQ(tally.failures, "");
    EXPECT_GT(tally.answered, 200 * nodes);
    EXPECT_LT(tally.slowest / milliseconds(1), 100);
    const ClusterHealth health = load.health();
    EXPECT_TRUE(health.healthy);
    EXPECT_NE(health.summary.find(warning), std::string::npos) << health.summary;
  }
}

TEST(SickNode, ThatIsDeadFailsNoRequest) {
  expect_no_harm(false, "n1 is down", [](MixedLoad& load) { load.node(1).kill(); });
}

TEST(SickNode, ThatIsFrozenIsNoWorseThanADeadOne) {
  expect_no_harm(false, "n1 is down", [](MixedLoad& load) { load.node(1).freeze(hours(1)); });
}

TEST(SickNode, WithAHangingDiskIsNoWorseThanADeadOne) {
  expect_no_harm(true, "n1 has a disk that hangs",
                 [](MixedLoad& load) { load.node(1).stall_disk(hours(1)); });
}

TEST(SickNode, WithASlowDiskIsNoWorseThanADeadOne) {
  expect_no_harm(true, "n1 has a disk that hangs",
                 [](MixedLoad& load) { load.node(1).delay_disk(Lane::kCommit, milliseconds(800)); });
}

TEST(SickNode, WithHangingReadsIsNoWorseThanADeadOne) {
  expect_no_harm(true, "n1 has a disk that hangs",
                 [](MixedLoad& load) { load.node(1).delay_disk(Lane::kRead, hours(1)); });
}

TEST(SickNode, WithAFullDiskIsNoWorseThanADeadOne) {
  expect_no_harm(true, "n1 has too little disk space",
                 [](MixedLoad& load) { load.node(1).set_space({.free_bytes = 1 << 20}); });
}

TEST(SickNode, IsUsedAgainWhenItsDiskRecovers) {
  expect_no_harm(true, "is healthy", [](MixedLoad& load) { load.node(1).stall_disk(seconds(15)); });
}

TEST(SlowDisks, AreAllUsedIfNoneIsBetter) {
  MixedLoad load(3);
  for (const uint32_t number : {1, 2, 3}) load.node(number).delay_disk(Lane::kCommit, milliseconds(600));
  load.add_client(2, /*route=*/true);
  load.pass(seconds(15));
  load.take_tally();

  load.pass(seconds(30));

  const MixedLoad::Tally tally = load.take_tally();
  EXPECT_GT(tally.answered, 10U);
  EXPECT_EQ(tally.failures, "");
  EXPECT_EQ(load.health().summary,
            "The cluster serves reads and writes for all keys, but n1, n2 and n3 have disks that hang or are "
            "very slow; check those disks.");
}

TEST(PlannedRestart, ServesItsOwnClientsWhileAMemberDoesNotConfirm) {
  MixedLoad load(3);
  load.node(3).freeze(seconds(1));
  load.node(1).stop();
  load.pass(milliseconds(500));

  Status answer = unavailable("there is no answer");
  load.node(1).submit(ClientPut{.key = "k", .change = PutValue{"v"}}, "puts",
                      [&answer](const ClientReply& reply) { answer = reply.status; });

  ASSERT_TRUE(load.pass_until([&load] { return !load.node(1).running(); }, seconds(2)));
  EXPECT_EQ(answer, Status());
}

// After a single restart, a regular round of gossip might bring the news just in time.
TEST(PlannedRestart, MakesTheNodeFirstOwnerAsSoonAsItServes) {
  MixedLoad load(3);
  const std::string key = load.key_first_owned_by(1);
  for (int restart = 0; restart < 8; ++restart) {
    load.pass(milliseconds(130 * restart));
    load.node(1).stop();
    ASSERT_TRUE(load.pass_until([&load] { return !load.node(1).running(); }, seconds(1)));
    load.node(1).start();
    ASSERT_TRUE(load.pass_until([&load] { return load.node(1).serving(); }));

    load.pass(milliseconds(10));

    for (const uint32_t number : {2, 3}) {
      const RingView& view = load.node(number).life()->ring_view();
      EXPECT_EQ(view.first_owner(view.ring().partition("consistent", key), kNoSite),
                load.node(1).life()->ring_view().self());
    }
  }
}

TEST(PlannedRestart, FailsNoRequest) {
  MixedLoad load(5);
  const std::string key = load.key_first_owned_by(1);
  for (const uint32_t number : {2, 3, 4, 5}) {
    load.add_counting_client(number, key);
    load.add_client(number, /*route=*/false);
    load.add_client(number, /*route=*/true);
  }

  for (int restart = 0; restart < 20; ++restart) {
    load.pass(milliseconds(700));
    load.node(1).stop();
    ASSERT_TRUE(load.pass_until([&load] { return !load.node(1).running(); }, seconds(1)));
    load.pass(milliseconds(restart * 20));
    load.node(1).start();
    ASSERT_TRUE(load.pass_until([&load] { return load.node(1).serving(); }));
  }
  load.pass(seconds(5));

  const MixedLoad::Tally tally = load.take_tally();
  EXPECT_GT(tally.answered, 4000U);
  EXPECT_EQ(tally.failures, "");
}

}  // namespace
}  // namespace ringkv::simulation
