// Watches and waiting scans on whole nodes. Times are those of the simulated clock.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tests/simulation/distance/distant_ring.h"

namespace ringkv::simulation {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using WatchedValues = std::vector<std::string>;
using PendingWait = std::shared_ptr<std::optional<ClientReply>>;

constexpr uint64_t kLongWaitMs = 60'000;
// It is well below the first renewal of a subscription, which would make up for a lost notice.
constexpr Duration kByNotice = seconds(2);

PendingWait begin_wait(SimulatedClient& client, const ClientRequest::Body& wait, uint64_t name = 0) {
  auto reply = std::make_shared<std::optional<ClientReply>>();
  client.submit({.body = wait, .timeout = seconds(5), .wait_name = {0, name}},
                [reply](ClientReply answer) { *reply = std::move(answer); });
  client.end_turn();
  return reply;
}

// Throws, and so fails the test, if no answer comes in time.
ClientReply answer_to(SmallRing& ring, const PendingWait& wait, Duration patience = kByNotice) {
  ring.pass_until([&] { return wait->has_value(); }, patience);
  return wait->value();
}

WatchResult result_of_watch(const ClientReply& reply) {
  EXPECT_EQ(reply.status, Status());
  return std::get<WatchResult>(reply.body);
}

class WatchedRing : public DistantRing {
 public:
  using DistantRing::DistantRing;

  // Returns a watch that waits for the next change of the key.
  ClientWatch next_change(const std::string& key, uint64_t wait_ms = kLongWaitMs) {
    return {"", key, result_of_watch(ask_at(1, ClientWatch{.key = key}).reply).after, wait_ms};
  }
  void put(const std::string& key, const std::string& value, const std::string& bucket = "") {
    ask_at(1, ClientPut{.bucket = bucket, .key = key, .change = PutValue{value}});
  }
  double figure(uint32_t number, const std::string& statistic) {
    return node(number).figures().at(statistic);
  }
};

TEST(Watching, HearsOfPutsDeletesAndExpiryAtEveryNode) {
  WatchedRing ring(4);
  for (uint32_t node = 1; node <= 4; ++node) {
    ClientWatch watch = ring.next_change("k");
    const auto after = [&](const std::optional<ClientPut>& write) {
      const PendingWait wait = begin_wait(ring.client(node), watch);
      ring.pass(milliseconds(200));
      EXPECT_FALSE(wait->has_value());
      if (write) ring.ask_at(1, *write);
      const WatchResult result = result_of_watch(answer_to(ring, wait));
      EXPECT_TRUE(result.changed);
      watch.after = result.after;
      return result.state.values;
    };
    EXPECT_EQ(after(ClientPut{.key = "k", .change = PutValue{"v"}}), WatchedValues{"v"});
    EXPECT_EQ(after(ClientPut{.key = "k", .change = PutValue{"v"}}), WatchedValues{"v"});
    EXPECT_EQ(after(ClientPut{.key = "k", .change = Delete()}), WatchedValues());
    EXPECT_EQ(after(ClientPut{.key = "k", .change = PutValue{"w"}, .ttl_ms = 1000}), WatchedValues{"w"});
    EXPECT_EQ(after(std::nullopt), WatchedValues());
  }
}

// The watching node is far from all owners. One put is made in each phase of its subscription.
TEST(Watching, MissesNoPutWhileItSubscribes) {
  WatchedRing ring(4);
  for (uint32_t near = 1; near <= 3; ++near) ring.set_round_trip(near, 4, milliseconds(200));
  ring.settle();
  int number = 0;
  for (Duration delay{}; delay <= milliseconds(600); delay += milliseconds(50)) {
    std::string key;
    for (std::vector<uint32_t> owners = {4}; std::count(owners.begin(), owners.end(), 4U) > 0;) {
      key = cat("k", ++number);
      owners = ring.owners_of("", key);
    }
    const PendingWait wait = begin_wait(ring.client(4), ring.next_change(key));
    ring.pass(delay);
    ring.put(key, "v");
    EXPECT_EQ(result_of_watch(answer_to(ring, wait)).state.values, WatchedValues{"v"});
  }
}

TEST(Watching, NeverGoesBackInTimeAtAnotherNode) {
  WatchedRing ring(3, DistantRing::keep_no_hints);
  ring.put_alone(1, "fast", "k");
  const WatchResult seen = result_of_watch(ring.ask_at(1, ClientWatch{"fast", "k"}).reply);
  ASSERT_EQ(seen.state.values, WatchedValues{"v"});

  for (const uint32_t node : {3, 2}) {
    const WatchResult next =
        result_of_watch(ring.ask_at(node, ClientWatch{"fast", "k", seen.after, 500}).reply);
    EXPECT_FALSE(next.changed);
    EXPECT_EQ(next.state.values, WatchedValues{"v"});
  }
}

TEST(Watching, SharesOneSubscriptionAndItsReads) {
  WatchedRing ring(3);
  const ClientWatch watch = ring.next_change("k");
  std::vector<PendingWait> waits(200);
  for (PendingWait& wait : waits) wait = begin_wait(ring.client(2), watch);
  ring.pass(seconds(1));
  EXPECT_EQ(ring.figure(2, "watch.waiting"), 200);
  EXPECT_EQ(ring.sum_of("watch.subscriptions"), 3);

  ring.put("k", "v");

  for (const PendingWait& wait : waits) EXPECT_TRUE(result_of_watch(answer_to(ring, wait)).changed);
  EXPECT_LE(ring.figure(2, "watch.reads"), 5);
  ring.pass(seconds(3));
  EXPECT_EQ(ring.sum_of("watch.subscriptions"), 0);
}

TEST(Watching, OutlastsItsLeaseAndTheRestartOfAllOwners) {
  WatchedRing ring(4);
  const std::vector<uint32_t> owners = ring.owners_of("", "k");
  const uint32_t outsider = 1 + 2 + 3 + 4 - owners.at(0) - owners.at(1) - owners.at(2);
  const PendingWait wait = begin_wait(ring.client(outsider), ring.next_change("k", 600'000));
  ring.pass(seconds(45));
  EXPECT_EQ(ring.sum_of("watch.subscriptions"), 3);
  for (const uint32_t owner : owners) {
    ring.node(owner).kill();
    ring.node(owner).start();
    ASSERT_TRUE(ring.pass_until([&] { return ring.node(owner).serving(); }));
    EXPECT_TRUE(ring.pass_until([&] { return ring.figure(owner, "watch.subscriptions") == 1; }, kByNotice));
    ring.pass(seconds(1));
  }

  ring.put("k", "v");

  EXPECT_EQ(result_of_watch(answer_to(ring, wait)).state.values, WatchedValues{"v"});
}

TEST(Watching, IsResumedAtAnotherNodeByItsClient) {
  using Fault = void (SimulatedNode::*)();
  for (const Fault fault : {&SimulatedNode::kill, &SimulatedNode::stop, &SimulatedNode::cut_power}) {
    WatchedRing ring(3);
    const std::vector<uint32_t> owners = ring.owners_of("", "k");
    SimulatedClient client(
        ring.world(), ring.network(),
        {.name = "watcher", .nodes = ring.node(owners.at(0)).client_addresses(), .seed = 9});
    const PendingWait wait = begin_wait(client, ring.next_change("k"));
    ring.pass(seconds(1));
    ASSERT_EQ(ring.figure(owners.at(0), "watch.waiting"), 1);

    (ring.node(owners.at(0)).*fault)();
    ring.pass(seconds(3));
    EXPECT_EQ(ring.figure(owners.at(1), "watch.waiting") + ring.figure(owners.at(2), "watch.waiting"), 1);
    ring.ask_at(owners.at(1), ClientPut{.key = "k", .change = PutValue{"v"}});

    EXPECT_EQ(result_of_watch(answer_to(ring, wait)).state.values, WatchedValues{"v"});
  }
}

TEST(Watching, IsEndedAtItsNodeByACancellation) {
  WatchedRing ring(3);
  const PendingWait cancelled = begin_wait(ring.client(2), ring.next_change("k"), 7);
  const PendingWait other = begin_wait(ring.client(2), ring.next_change("k"), 8);
  ring.pass(seconds(1));

  ring.ask_at(2, ClientCancelWait{7});
  ring.pass(milliseconds(100));

  EXPECT_EQ(answer_to(ring, cancelled).status.reason(), StatusReason::kWaitCancelled);
  EXPECT_EQ(ring.figure(2, "watch.waiting"), 1);
  EXPECT_FALSE(other->has_value());
}

TEST(Watching, AScanWaitsForAKeyInItsRange) {
  WatchedRing ring(4);
  ring.ask_at(1, ClientCreateBucket{{.name = "chat", .separator = "/"}});
  ring.put("lobby/1", "old", "chat");
  for (uint32_t node = 1; node <= 4; ++node) {
    const std::string key = cat("lobby/", node + 1);
    const ClientScan range{.bucket = "chat", .prefix = "lobby/", .from = key};
    const PendingWait wait = begin_wait(ring.client(node), ClientWaitingScan{range, kLongWaitMs});
    ring.put("lobby/0", "below", "chat");
    ring.put("other/9", "elsewhere", "chat");
    ring.pass(seconds(1));
    ASSERT_FALSE(wait->has_value());

    ring.put(key, "new", "chat");

    const ScanPage page = std::get<ScanPage>(answer_to(ring, wait, milliseconds(100)).body);
    ASSERT_EQ(page.entries.size(), 1U);
    EXPECT_EQ(page.entries.front().key, key);
  }
}

TEST(Watching, EndsWhenItsBucketIsDropped) {
  WatchedRing ring(3);
  const WatchResult seen = result_of_watch(ring.ask_at(1, ClientWatch{"fast", "k"}).reply);
  const PendingWait wait = begin_wait(ring.client(2), ClientWatch{"fast", "k", seen.after, kLongWaitMs});
  ring.pass(seconds(1));

  ring.ask_at(1, ClientDropBucket{"fast"});

  const Status status = answer_to(ring, wait).status;
  EXPECT_EQ(status.reason(), StatusReason::kNoSuchBucket) << status.to_string();
}

}  // namespace
}  // namespace ringkv::simulation
