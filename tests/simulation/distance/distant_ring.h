// A ring whose nodes can be put far apart. Each node has a client next to it, which asks only that node.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {

class DistantRing : public SmallRing {
 public:
  struct Timed {
    ClientReply reply;
    Duration took{};

    const GetResult& result() const { return std::get<GetResult>(reply.body); }
  };

  // The bucket "fast" has r = 1.
  explicit DistantRing(uint32_t nodes, const Adjust& adjust = nullptr)
      : SmallRing(nodes, nullptr, adjust), nodes_(nodes) {
    found();
    for (uint32_t number = 1; number <= nodes; ++number) {
      const SimulatedClient::Settings settings{
          .name = cat("c", number), .nodes = node(number).client_addresses(), .route = false, .seed = number};
      clients_.push_back(std::make_unique<SimulatedClient>(world(), network(), settings));
    }
    ask_at(1, ClientPut{.key = "first", .change = PutValue{"v"}});
    ask_at(1, ClientCreateBucket{{.name = "fast", .r = 1}});
    pass(std::chrono::seconds(5));
    for (uint32_t number = 1; number <= nodes; ++number) ask_at(number, ClientGet{.key = "first"});
  }

  // The request must succeed.
  Timed ask_with(SimulatedClient& client, const ClientRequest::Body& request) {
    const Time began = world().events.now();
    ClientReply reply = ask(client, request);
    EXPECT_EQ(reply.status, Status());
    return {std::move(reply), world().events.now() - began};
  }
  Timed ask_at(uint32_t number, const ClientRequest::Body& request) {
    return ask_with(client(number), request);
  }
  SimulatedClient& client(uint32_t number) { return *clients_.at(number - 1); }

  void set_round_trip(uint32_t one, uint32_t other, Duration round_trip) {
    network().set_round_trip(node(one).name(), node(other).name(), round_trip);
  }
  void set_all_round_trips(Duration round_trip) {
    for (uint32_t one = 1; one <= nodes_; ++one) {
      for (uint32_t other = one + 1; other <= nodes_; ++other) set_round_trip(one, other, round_trip);
    }
  }
  // Waits until the nodes have measured the new round trips.
  void settle() { pass(std::chrono::seconds(20)); }

  // Returns the numbers of the nodes, in the order of the key's preference list.
  std::vector<uint32_t> owners_of(const std::string& bucket, const std::string& key) {
    const RingView& view = node(1).life()->ring_view();
    const Place place = view.place(view.ring().description().find_bucket(bucket)->stored_name(), key);
    std::vector<uint32_t> owners;
    for (const NodeId owner : view.owners_of(place.partition))
      owners.push_back(static_cast<uint32_t>(view.name_of(owner).back() - '0'));
    return owners;
  }
  bool holds(uint32_t number, const std::string& bucket, const std::string& key) {
    const Timed local = ask_at(number, ClientLocalGet{node(number).name(), bucket, key});
    return !get_body<LocalRecord>(local.reply.body).versions.empty();
  }
  double sum_of(const std::string& statistic) {
    double sum = 0;
    for (uint32_t number = 1; number <= nodes_; ++number) sum += node(number).figures().at(statistic);
    return sum;
  }

  // Only this node gets the value, because the other disks are full. After a cut or a restart, anti-entropy
  // would spread it at once. The ring must keep no hints.
  void put_alone(uint32_t number, const std::string& bucket, const std::string& key) {
    for (uint32_t other = 1; other <= nodes_; ++other) {
      if (other != number) node(other).set_space({.free_bytes = 1 << 20});
    }
    settle();
    ask_at(number, ClientPut{.bucket = bucket, .key = key, .change = PutValue{"v"}, .w = 1});
    pass(std::chrono::seconds(1));
    for (uint32_t other = 1; other <= nodes_; ++other) node(other).set_space({});
    settle();
    for (uint32_t other = 1; other <= nodes_; ++other)
      EXPECT_EQ(holds(other, bucket, key), other == number) << other;
  }
  static void keep_no_hints(SimulatedNode::Settings& settings) { settings.hint_budget_bytes = 1; }

 private:
  const uint32_t nodes_;
  std::vector<std::unique_ptr<SimulatedClient>> clients_;
};

}  // namespace ringkv::simulation
