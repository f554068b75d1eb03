// A ring of three nodes for scenarios about the updates of one key. Each node has a client that asks only it.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/check.h"
#include "base/text.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {

class TypedRing : public SmallRing {
 public:
  static constexpr uint32_t kNodes = 3;

  TypedRing() : SmallRing(kNodes) {
    found();
    for (uint32_t number = 1; number <= kNodes; ++number) {
      const SimulatedClient::Settings settings{
          .name = cat("c", number), .nodes = node(number).client_addresses(), .route = false, .seed = number};
      clients_.push_back(std::make_unique<SimulatedClient>(world(), network(), settings));
    }
    CHECK(ask_at(1, ClientPut{.key = "first", .change = PutValue{"v"}}).status.ok());
    pass(std::chrono::seconds(5));
  }

  SimulatedClient& client(uint32_t number) { return *clients_.at(number - 1); }
  ClientReply ask_at(uint32_t number, const ClientRequest::Body& request) {
    return ask(client(number), request);
  }

  // Returns the numbers of the nodes, in the order of the key's preference list.
  std::vector<uint32_t> owners_of(const std::string& bucket, const std::string& key) {
    const ClientReply reply = ask_at(1, ClientExplain{bucket, key});
    std::vector<uint32_t> owners;
    for (const ReplicaInfo& replica : get_body<Explanation>(reply.body).replicas)
      owners.push_back(static_cast<uint32_t>(replica.node.back() - '0'));
    return owners;
  }

  // The nodes notice a cut only after a while.
  void cut(uint32_t one, uint32_t other) {
    network().cut({node(one).name(), node(other).name()});
    network().cut({node(other).name(), node(one).name()});
  }
  void cut_off(uint32_t number) {
    for (uint32_t other = 1; other <= kNodes; ++other) {
      if (other != number) cut(number, other);
    }
  }
  void settle() { pass(std::chrono::seconds(20)); }
  void heal() {
    network().heal_all();
    settle();
  }
  void restart(uint32_t number) {
    if (node(number).running()) node(number).kill();
    node(number).start();
    settle();
  }

 private:
  std::vector<std::unique_ptr<SimulatedClient>> clients_;
};

}  // namespace ringkv::simulation
