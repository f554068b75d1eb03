// Clients offer three nodes more than their disks can write (docs/internals/overload.md).
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/requests/update_codec.h"
#include "tests/simulation/distance/distant_ring.h"
#include "tests/simulation/support/resp_caller.h"

namespace ringkv::simulation {
namespace {

using namespace std::chrono_literals;

constexpr Duration kFloodQueueDelay = 25ms;
constexpr int kFloodCapacity = 2500;  // records a second

// All requests go to n1.
class FloodedRing : public DistantRing {
 public:
  struct Party {
    Caller caller;
    ClientPut put = {.change = PutValue{"v"}};
    std::vector<Duration> served = {};
    std::map<StatusCode, size_t> failures = {};

    Duration median() {
      std::sort(served.begin(), served.end());
      return served.empty() ? Duration::max() : served[served.size() / 2];
    }
  };

  explicit FloodedRing(Duration queue_delay = kFloodQueueDelay)
      : DistantRing(
            3, [queue_delay](SimulatedNode::Settings& settings) { settings.queue_delay = queue_delay; }) {
    set_capacity(kFloodCapacity);
  }

  void set_capacity(int records) {
    for (uint32_t number = 1; number <= 3; ++number) node(number).set_record_cost(Duration(1s) / records);
  }
  Party& party(const std::string& address) {
    Party& added = parties_.emplace_back(Party{this_process()});
    added.caller.from = address;
    added.caller.door = kHttpListener.id;
    return added;
  }

  // The party sends so many writes a second, whatever becomes of them.
  void offer(Party& party, int rate) {
    world().events.after(Duration(1s) / rate, [this, &party, rate] {
      if (has_stopped_) return;
      send(party, /*repeats=*/false);
      offer(party, rate);
    });
  }
  void keep_in_flight(Party& party, int writes) {
    for (int i = 0; i < writes; ++i) send(party, /*repeats=*/true);
  }
  void stop_sending() { has_stopped_ = true; }

 private:
  void send(Party& party, bool repeats) {
    ClientPut put = party.put;
    put.key = cat("k", ++sent_);
    const auto done = [this, &party, repeats, began = world().events.now()](const ClientReply& reply) {
      if (reply.status.ok()) party.served.push_back(world().events.now() - began);
      if (!reply.status.ok()) ++party.failures[reply.status.code()];
      if (repeats && !has_stopped_) world().events.after(100us, [this, &party] { send(party, true); });
    };
    node(1).submit_as(party.caller, {std::move(put), 5s}, done);
  }

  std::deque<Party> parties_;
  uint64_t sent_ = 0;
  bool has_stopped_ = false;
};

// A backlog of 50 % allows a 32nd of the memtable each second, which is 100 of these puts.
class BusyVolumes : public testing::Test {
 protected:
  void set_backlog(uint32_t number, uint32_t percent) {
    ring_.node(number).set_load({.backlog_percent = percent, .memtable_bytes = uint64_t{32} * 100 * 10'000});
  }
  FloodedRing::Party& writer(const std::string& address) {
    FloodedRing::Party& party = ring_.party(address);
    party.put.change = PutValue{std::string(9'870, 'v')};
    return party;
  }
  std::string health() {
    return get_body<ClusterStatus>(ring_.ask_at(1, ClientStatus{.check_health = true}).reply.body)
        .health->summary;
  }

  FloodedRing ring_;
};

TEST_F(BusyVolumes, SlowTheWritersAndLetGetsAndLocksPass) {
  ring_.ask_at(1, ClientCreateBucket{{.name = "locks", .conflict = "consistent"}});
  for (const uint32_t number : {2, 3}) set_backlog(number, 50);
  set_backlog(1, 0);
  ring_.pass(5s);
  auto& flood = writer("flood:1");
  auto& quiet = writer("quiet:1");
  auto& leases = ring_.party("flood:1");
  leases.put = {.bucket = "locks", .change = PutValue{"v"}, .ttl_ms = 60'000, .if_revision = 0};
  ring_.offer(flood, 500);
  ring_.offer(quiet, 5);
  ring_.offer(leases, 5);

  ring_.pass(10s);
  EXPECT_NEAR(static_cast<double>(flood.served.size() + quiet.served.size()), 1000, 50);
  EXPECT_LT(ring_.ask_at(1, ClientGet{.key = "k1"}).took, 20ms);
  EXPECT_NE(health().find("n2 and n3 are behind with compaction"), std::string::npos) << health();
  ring_.stop_sending();
  ring_.pass(5s);

  EXPECT_EQ(flood.failures.size(), 1U);
  EXPECT_GT(flood.failures[StatusCode::kOverloaded], 0U);
  EXPECT_TRUE(quiet.failures.empty() && leases.failures.empty());
  EXPECT_LT(quiet.median(), 100ms);
  EXPECT_LT(leases.median(), 50ms);
  EXPECT_EQ(ring_.node(1).life()->store().leaves().keys(),
            1 + flood.served.size() + quiet.served.size() + leases.served.size());
}

// A flood can fill level 0 within a second.
TEST_F(BusyVolumes, SlowTheWritersOfAllNodesAtOnce) {
  for (uint32_t halvings = 1; halvings <= 5; ++halvings) {
    for (const uint32_t number : {2, 3}) set_backlog(number, 10 * halvings);
    set_backlog(1, 0);

    ring_.pass(150ms);

    for (const uint32_t number : {1, 2, 3}) {
      EXPECT_EQ(ring_.node(number).figures().at("admission.write_pace"), 32'000'000 >> halvings)
          << "n" << number;
    }
  }
}

TEST_F(BusyVolumes, SlowTheWritesThatAlreadyWait) {
  auto& burst = writer("burst:1");
  ring_.keep_in_flight(burst, 4000);
  ring_.stop_sending();
  for (const uint32_t number : {1, 2, 3}) set_backlog(number, 50);
  ring_.pass(500ms);
  const size_t before = burst.served.size();

  ring_.pass(1s);
  EXPECT_NEAR(static_cast<double>(burst.served.size() - before), 100, 10);

  ring_.pass(5s);
  EXPECT_EQ(burst.served.size() + burst.failures[StatusCode::kOverloaded], 4000U);
  EXPECT_EQ(ring_.node(1).life()->store().leaves().keys(), 1 + burst.served.size());
}

TEST_F(BusyVolumes, LetTheLeasesPassThatAlreadyWait) {
  ring_.ask_at(1, ClientCreateBucket{{.name = "locks", .conflict = "consistent"}});
  auto& leases = ring_.party("burst:1");
  leases.put = {.bucket = "locks", .change = PutValue{"v"}, .ttl_ms = 60'000, .if_revision = 0};
  ring_.keep_in_flight(writer("burst:1"), 4000);
  ring_.keep_in_flight(leases, 600);
  ring_.stop_sending();
  for (const uint32_t number : {1, 2, 3}) set_backlog(number, 50);

  ring_.pass(5s);

  EXPECT_EQ(leases.served.size(), 600U);
}

TEST_F(BusyVolumes, PaceAFloodOfLeasesToo) {
  ring_.ask_at(1, ClientCreateBucket{{.name = "locks", .conflict = "consistent"}});
  for (const uint32_t number : {1, 2, 3}) set_backlog(number, 50);
  ring_.pass(5s);
  auto& flood = writer("flood:1");
  flood.put = {.bucket = "locks", .change = flood.put.change, .ttl_ms = 60'000, .if_revision = 0};
  auto& quiet = writer("quiet:1");
  ring_.offer(flood, 500);
  ring_.offer(quiet, 5);

  ring_.pass(10s);

  EXPECT_NEAR(static_cast<double>(flood.served.size() + quiet.served.size()), 2000, 100);
  EXPECT_GE(quiet.served.size(), 49U);
}

TEST_F(BusyVolumes, OneIsPassedOverUntilItHasCaughtUp) {
  const auto is_passed_over = [this] {
    return ring_.node(1).life()->ring_view().is_passed_over(ring_.node(3).node());
  };
  for (const uint32_t number : {1, 2, 3}) set_backlog(number, number == 3 ? 70 : 0);
  ring_.pass(5s);
  auto& flood = writer("flood:1");
  ring_.offer(flood, 200);
  ring_.pass(2s);
  ring_.stop_sending();
  ring_.pass(100ms);

  EXPECT_GE(flood.served.size(), 399U);
  EXPECT_TRUE(is_passed_over());
  EXPECT_NE(health().find("n3 is behind with compaction"), std::string::npos) << health();
  EXPECT_EQ(ring_.node(3).figures().at("disk.stalled"), 0);

  set_backlog(3, 10);
  ring_.pass(3s);
  EXPECT_FALSE(is_passed_over());
}

TEST_F(BusyVolumes, OneSetsThePaceWhileAnotherMemberIsDown) {
  for (const uint32_t number : {1, 3}) set_backlog(number, number == 3 ? 50 : 0);
  ring_.node(2).kill();
  ring_.pass(15s);
  auto& flood = writer("flood:1");
  ring_.keep_in_flight(flood, 10);

  ring_.pass(5s);

  EXPECT_NEAR(static_cast<double>(flood.served.size()), 500, 25);
  EXPECT_TRUE(flood.failures.empty());
}

TEST_F(BusyVolumes, OneThatRestartsStaysInUseWhileAnotherMemberIsDown) {
  ring_.node(2).kill();
  ring_.pass(15s);
  ring_.node(3).kill();
  set_backlog(3, 70);

  ring_.node(3).start();
  ring_.pass(20s);

  EXPECT_EQ(ring_.node(3).life()->disk_fitness(), Fitness::kFit);
}

TEST(Flood, LeavesAQuietClientAlone) {
  FloodedRing ring;
  ring.ask_at(1, ClientCreateBucket{{.name = "locks", .conflict = "consistent"}});
  auto& flood = ring.party("flood:1");
  auto& quiet = ring.party("quiet:1");
  auto& neighbour = ring.party("flood:2");
  auto& leases = ring.party("flood:1");
  leases.put = {.bucket = "locks", .change = PutValue{"v"}, .ttl_ms = 60'000, .if_revision = 0};
  ring.offer(flood, 10 * kFloodCapacity);
  for (auto* party : {&quiet, &neighbour, &leases}) ring.keep_in_flight(*party, 1);

  ring.pass(4s);
  ring.stop_sending();
  ring.pass(6s);

  for (const auto* party : {&quiet, &neighbour, &leases}) EXPECT_TRUE(party->failures.empty());
  EXPECT_LT(quiet.median(), 4 * kFloodQueueDelay);
  EXPECT_LT(neighbour.median(), 8 * kFloodQueueDelay);
  EXPECT_LT(leases.median(), 8 * kFloodQueueDelay);
  EXPECT_GT(flood.failures[StatusCode::kOverloaded], 0U);
  EXPECT_EQ(flood.failures.size(), 1U);
  // No refused write was stored.
  EXPECT_EQ(ring.node(1).life()->store().leaves().keys(),
            1 + flood.served.size() + quiet.served.size() + neighbour.served.size() + leases.served.size());
}

// Returns the writes for each sync. The window of a node with a queue delay wanders, so that takes longer to
// measure.
double writes_with_syncs_of(Duration sync, Duration queue_delay) {
  const bool has_window = queue_delay > Duration();
  const int syncs = has_window ? 180 : 60;
  FloodedRing ring(queue_delay);
  ring.set_capacity(100'000);
  for (uint32_t number = 1; number <= 3; ++number) ring.node(number).delay_disk(Lane::kCommit, sync);
  auto& party = ring.party("load:1");
  ring.keep_in_flight(party, 1000);
  ring.pass(sync * (has_window ? 60 : 10));
  party.served.clear();
  ring.pass(sync * syncs);
  return static_cast<double>(party.served.size()) / syncs;
}

TEST(Flood, TheDefaultDelayCostsLittleOnASlowDisk) {
  for (const Duration sync : {2ms, 20ms, 50ms}) {
    const double share = writes_with_syncs_of(sync, kFloodQueueDelay) / writes_with_syncs_of(sync, {});
    EXPECT_GT(share, 0.8) << sync.count() << " µs";
  }
}

TEST(Flood, SharesANodeEquallyWithASmallerOne) {
  FloodedRing ring;
  auto& large = ring.party("large:1");
  auto& small = ring.party("small:1");
  ring.offer(large, 8 * kFloodCapacity);
  ring.offer(small, kFloodCapacity);

  ring.pass(3s);

  EXPECT_NEAR(static_cast<double>(small.served.size()) / static_cast<double>(large.served.size()), 1, 0.2);
}

double writes_of_lone_flood(Duration queue_delay, Duration round_trip) {
  FloodedRing ring(queue_delay);
  ring.set_all_round_trips(round_trip);
  ring.settle();
  auto& flood = ring.party("flood:1");
  ring.keep_in_flight(flood, round_trip == Duration() ? 400 : 800);
  ring.pass(1s);
  flood.served.clear();
  ring.pass(10s);
  return static_cast<double>(flood.served.size());
}

TEST(Flood, KeepsItsRate) {
  EXPECT_GE(writes_of_lone_flood(kFloodQueueDelay, {}), 0.95 * writes_of_lone_flood({}, {}));
}

TEST(Flood, KeepsItsRateOverLongLinks) {
  EXPECT_GE(writes_of_lone_flood(kFloodQueueDelay, 150ms), 0.95 * writes_of_lone_flood({}, 150ms));
}

// A third of the updates are forwarded to n2, and wait there until their deadline.
TEST(Flood, IsNotCausedByAFrozenOwner) {
  FloodedRing ring;
  auto& counting = ring.party("counting:1");
  counting.put = {.key = "k",
                  .change = EncodedUpdate{encode_update({ringkv::Operation::increment(1)}, false)}};
  ring.ask_at(1, counting.put);
  ring.offer(counting, 1500);
  ring.pass(1s);

  ring.node(2).freeze(10s);
  counting.served.clear();
  ring.pass(900ms);

  EXPECT_GT(counting.served.size(), 700U);
  EXPECT_LT(counting.median(), 4 * kFloodQueueDelay);
}

TEST(Flood, OfWritesThatCannotEndLetsOthersThrough) {
  FloodedRing ring;
  auto& stuck = ring.party("program:1");
  auto& later = ring.party("program:1");
  stuck.put.w = 3;
  ring.node(2).stall_disk(20s);
  ring.keep_in_flight(stuck, 100);
  ring.keep_in_flight(later, 1);
  ring.stop_sending();

  ring.pass(2s);

  EXPECT_EQ(later.served.size(), 1U);
}

// The last commands wait longer than their timeout.
TEST(Flood, SlowsRedisConnectionsDownAndRefusesNothing) {
  FloodedRing ring;
  ring.set_capacity(250);
  std::deque<RespCaller> callers;
  for (int i = 0; i < 20; ++i) callers.emplace_back(ring, 1, cat("redis", i));
  int keys = 0;
  for (RespCaller& caller : callers) {
    RespCaller::Lines commands(128);
    for (std::string& command : commands) command = cat("SET k", ++keys, " v");
    caller.send(commands);
  }
  const Time began = ring.world().events.now();

  for (RespCaller& caller : callers) EXPECT_EQ(caller.replies(), RespCaller::Lines(128, "+OK"));
  EXPECT_GT(ring.world().events.now() - began, 8s);
}

TEST(Flood, IsServedToTheEndByAStoppingNode) {
  FloodedRing ring;
  auto& burst = ring.party("burst:1");
  ring.keep_in_flight(burst, 2000);
  ring.stop_sending();

  ring.node(1).stop();
  ring.pass(5s);

  EXPECT_EQ(burst.served.size(), 2000U);
}

}  // namespace
}  // namespace ringkv::simulation
