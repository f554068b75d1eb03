// Two sites of three nodes, 150 ms apart, whose link is cut. Neither has a majority of the voters.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/requests/update_codec.h"
#include "base/text.h"
#include "tests/simulation/distance/distant_ring.h"

namespace ringkv::simulation {
namespace {

class CutOffSites : public testing::Test {
 protected:
  using Values = std::vector<std::string>;
  static constexpr const char* kBucket = "carts";
  static constexpr uint32_t kNodes = 6;
  static constexpr uint32_t kLastOfFirstSite = 3;

  CutOffSites() {
    ring_.ask_at(1, ClientCreateBucket{{.name = kBucket, .scope = Scope::kLocal}});
    for_far_pairs([this](uint32_t one, uint32_t other) {
      ring_.set_round_trip(one, other, std::chrono::milliseconds(150));
    });
    ring_.settle();
  }

  static void adjust(SimulatedNode::Settings& settings) {
    settings.site = settings.name <= cat("n", kLastOfFirstSite) ? "eu" : "us";
    settings.partitions = 8;
    settings.round_interval = std::chrono::seconds(10);
  }
  template <class Function>
  static void for_far_pairs(Function function) {
    for (uint32_t one = 1; one <= kLastOfFirstSite; ++one) {
      for (uint32_t other = kLastOfFirstSite + 1; other <= kNodes; ++other) function(one, other);
    }
  }
  void cut() {
    for_far_pairs([this](uint32_t one, uint32_t other) {
      ring_.network().cut({ring_.node(one).name(), ring_.node(other).name()});
      ring_.network().cut({ring_.node(other).name(), ring_.node(one).name()});
    });
    ring_.settle();
  }
  void heal() {
    ring_.network().heal_all();
    ring_.pass(std::chrono::minutes(1));
  }
  void restart(uint32_t node) {
    ring_.node(node).kill();
    ring_.node(node).start();
    ring_.settle();
  }

  // All of these must succeed.
  void write(uint32_t node, const std::string& key, WriteChange change) {
    ring_.ask_at(node, ClientPut{.bucket = kBucket, .key = key, .change = std::move(change)});
  }
  void increment(uint32_t node, int64_t amount) {
    write(node, "counter", EncodedUpdate{encode_update({ringkv::Operation::increment(amount)}, false)});
  }
  Values values_at(uint32_t node, const std::string& key) {
    return ring_.ask_at(node, ClientGet{.bucket = kBucket, .key = key}).result().values;
  }
  Values keys_at(uint32_t node) {
    const ClientReply reply = ring_.ask_at(node, ClientScan{.bucket = kBucket, .limit = 100}).reply;
    Values keys;
    for (const ScanEntry& entry : std::get<ScanPage>(reply.body).entries) keys.push_back(entry.key);
    std::sort(keys.begin(), keys.end());
    return keys;
  }

  // The watch must hear of the put by a notice, which comes long before its subscription is renewed.
  void watch_put(uint32_t watcher, uint32_t writer, const std::string& value) {
    ClientWatch watch{.bucket = kBucket, .key = "watched"};
    watch.after = std::get<WatchResult>(ring_.ask_at(watcher, watch).reply.body).after;
    watch.wait_ms = 60'000;
    const auto answer = std::make_shared<std::optional<ClientReply>>();
    ring_.client(watcher).submit({watch, std::chrono::seconds(5)},
                                 [answer](ClientReply reply) { *answer = std::move(reply); });
    ring_.client(watcher).end_turn();
    ring_.pass(std::chrono::seconds(1));
    EXPECT_FALSE(answer->has_value());

    write(writer, "watched", PutValue{value});

    ASSERT_TRUE(ring_.pass_until([&] { return answer->has_value(); }, std::chrono::milliseconds(100)));
    const ClientReply reply = answer->value_or(ClientReply());
    ASSERT_EQ(reply.status, Status());
    EXPECT_EQ(std::get<WatchResult>(reply.body).state.values, Values{value});
  }

  DistantRing ring_{kNodes, &adjust};
};

TEST_F(CutOffSites, ServeLocalRequestsAlsoAfterARestart) {
  cut();
  for (const uint32_t first : {1U, 4U}) {
    for (int round = 1; round <= 2; ++round) {
      const std::string value = cat(round);
      write(first, "k", PutValue{value});
      EXPECT_EQ(values_at(first + 1, "k"), Values{value});
      increment(first, 1);
      EXPECT_EQ(values_at(first + 2, "counter"), Values{value});
      watch_put(first, first + 1, value);
      EXPECT_EQ(keys_at(first), (Values{"counter", "k", "watched"}));
      write(first, "k", Delete());
      EXPECT_EQ(values_at(first + 1, "k"), Values());
      if (round == 1) restart(first);
    }
  }
}

TEST_F(CutOffSites, RefuseGlobalRequests) {
  cut();
  const ClientPut put{.bucket = kBucket, .key = "k", .change = PutValue{"v"}, .scope = {Scope::kGlobal}};

  EXPECT_EQ(ring_.ask(ring_.client(4), put).status.code(), StatusCode::kUnavailable);
  EXPECT_EQ(ring_.ask(ring_.client(4), ClientGet{.key = "first"}).status.code(), StatusCode::kUnavailable);
  EXPECT_EQ(values_at(4, "k"), Values());
}

TEST_F(CutOffSites, AddTheirCountersUpAfterTheHeal) {
  increment(1, 1);
  ring_.settle();
  cut();
  for (uint32_t node = 1; node <= kNodes; ++node) increment(node, node <= kLastOfFirstSite ? 10 : 100);
  restart(5);
  increment(5, 1000);
  EXPECT_EQ(values_at(1, "counter"), Values{"31"});
  EXPECT_EQ(values_at(4, "counter"), Values{"1301"});

  heal();

  for (uint32_t node = 1; node <= kNodes; ++node) EXPECT_EQ(values_at(node, "counter"), Values{"1331"});
}

// Each site erases its tombstone during the cut, so only its floors remember the delete.
TEST_F(CutOffSites, DoNotReviveWhatTheOtherHasDeleted) {
  for (const char* key : {"deleted in eu", "deleted in us", "kept"}) write(1, key, PutValue{"v"});
  ring_.settle();
  cut();
  write(1, "deleted in eu", Delete());
  write(4, "deleted in us", Delete());
  const auto sweep = [this] {
    ring_.pass(std::chrono::minutes(1));
    for (uint32_t node = 1; node <= kNodes; ++node) ring_.ask_at(node, ClientPurge());
  };
  sweep();
  EXPECT_FALSE(ring_.holds(1, kBucket, "deleted in eu"));
  EXPECT_EQ(values_at(4, "deleted in eu"), Values{"v"});

  heal();
  sweep();

  for (uint32_t node = 1; node <= kNodes; ++node) {
    EXPECT_EQ(keys_at(node), Values{"kept"});
    EXPECT_FALSE(ring_.holds(node, kBucket, "deleted in eu")) << node;
    EXPECT_FALSE(ring_.holds(node, kBucket, "deleted in us")) << node;
  }
}

}  // namespace
}  // namespace ringkv::simulation
