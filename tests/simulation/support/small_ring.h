// A few whole nodes on the simulator's network, clock and disks, without faults: for stories and figures that
// need a ring of machines and no workload.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/check.h"
#include "tools/simulation/history/history.h"
#include "tools/simulation/machines/simulated_client.h"
#include "tools/simulation/machines/simulated_network.h"
#include "tools/simulation/machines/simulated_node.h"

namespace ringkv::simulation {

class SmallRing {
 public:
  // Machines n1, n2, ... of racks a, b, ...; none is running. n1 founds the ring, the others join it.
  // `adjust` may change the settings of each machine.
  using Adjust = std::function<void(SimulatedNode::Settings&)>;
  explicit SmallRing(uint32_t machines, std::ostream* trace = nullptr, const Adjust& adjust = nullptr)
      : trace_(trace) {
    for (uint32_t i = 0; i < machines; ++i) add_node(i, adjust);
  }

  SimulatedNode& node(uint32_t number) { return *nodes_.at(number - 1); }
  void pass(Duration duration) { events_.run_until(events_.now() + duration); }
  // In small steps, until it is so or too late.
  bool pass_until(const std::function<bool()>& is_so, Duration patience = std::chrono::seconds(60)) {
    const Time give_up_at = events_.now() + patience;
    while (!is_so() && events_.now() < give_up_at) pass(std::chrono::milliseconds(1));
    return is_so();
  }
  // It serves, and knows a ring of so many members.
  bool knows(uint32_t number, size_t members) {
    SimulatedNode& node = this->node(number);
    return node.serving() && node.life()->ring().description().members.size() == members;
  }
  // All start, and become one ring.
  void found() {
    for (auto& node : nodes_) node->start();
    CHECK(pass_until([this] {
      for (uint32_t number = 1; number <= nodes_.size(); ++number) {
        if (!knows(number, nodes_.size())) return false;
      }
      return true;
    }));
  }

  ClientReply ask(SimulatedClient& client, const ClientRequest::Body& request) {
    std::optional<ClientReply> answer;
    client.submit({request, std::chrono::seconds(5)}, [&](ClientReply reply) { answer = std::move(reply); });
    client.end_turn();
    CHECK(pass_until([&] { return answer.has_value(); }));
    return *std::move(answer);
  }

  const std::vector<std::unique_ptr<SimulatedNode>>& nodes() const { return nodes_; }
  World& world() { return world_; }
  SimulatedNetwork& network() { return network_; }
  SeededRandom& random() { return random_; }
  Faults& faults() { return faults_; }

 private:
  void add_node(uint32_t index, const Adjust& adjust) {
    SimulatedNode::Settings settings;
    settings.name = "n" + std::to_string(index + 1);
    settings.rack = std::string(1, static_cast<char>('a' + index));
    settings.bootstrap = index == 0;
    settings.partitions = 64;
    settings.cache_bytes = uint64_t{16} << 20;
    settings.round_interval = std::chrono::hours(1);
    settings.hint_budget_bytes = uint64_t{1} << 20;
    settings.scrub_interval = std::chrono::hours(24);
    settings.seed = index + 1;
    settings.others = [this, index] { return others_of(index); };
    settings.known = [](const std::string&) { return std::optional<Member>(); };
    settings.on_figures = [](const Statistics&) {};
    if (adjust) adjust(settings);
    nodes_.push_back(std::make_unique<SimulatedNode>(world_, network_, std::move(settings)));
  }

  std::vector<Address> others_of(uint32_t index) const {
    std::vector<Address> addresses;
    for (uint32_t other = 0; other < nodes_.size(); ++other) {
      if (other != index) addresses.push_back(nodes_[other]->peer_address());
    }
    return addresses;
  }

  SeededRandom random_{1};
  EventQueue events_;
  Trace trace_;
  Faults faults_;
  Sightings sightings_;
  History history_;
  World world_{events_, trace_, random_, faults_, sightings_, history_.calendar()};
  SimulatedNetwork network_{world_};
  std::vector<std::unique_ptr<SimulatedNode>> nodes_;
};

}  // namespace ringkv::simulation
