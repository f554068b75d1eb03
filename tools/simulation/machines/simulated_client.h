// A client on a machine of its own: the library's ClientPool over the simulated network. While nothing is
// under way in it its clock ticks a tenth as often: most clients wait most of the time.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/client_pool.h"
#include "tools/simulation/machines/simulated_clock.h"
#include "tools/simulation/machines/simulated_network.h"
#include "tools/simulation/machines/simulated_tls.h"

namespace ringkv::simulation {

struct SimulatedCredentials {
  std::string ca_pem = {};  // empty: the client speaks no TLS
  std::string token = {};
  std::optional<SimulatedCertificate> certificate = {};  // of a node, as with `kvctl --data`
};

class SimulatedClient : private SimulatedTls {
 public:
  struct Settings {
    std::string name;
    std::vector<Address> nodes;
    bool route = true;         // false: asks those nodes only, whoever owns the key
    uint32_t connections = 1;  // to each node
    uint64_t seed = 0;
    // If set, the client connects at its first request, with the token that is there by then. It reads the
    // CAs at each handshake.
    const SimulatedCredentials* credentials = nullptr;
    std::string site = {};  // as in ClientOptions
  };

  SimulatedClient(World& world, SimulatedNetwork& network, const Settings& settings);

  // Once a turn: what is submitted leaves at its end.
  void submit(ClientRequest request, const ClientPool::Done& done);
  void end_turn();

  const std::string& name() const { return host_.name(); }

 private:
  std::optional<SimulatedCertificate> presented() const override {
    return settings_.credentials->certificate;
  }
  Result<VerifiedIdentity> verify(const SimulatedCertificate& other) const override;
  bool always_dials_tls() const override { return true; }

  void open_pool();
  void plan_tick();
  void tick_at(Time time);
  void tick(uint64_t number);

  World& world_;
  const Settings settings_;
  SeededRandom random_;
  SimulatedHost host_;
  SimulatedClock clock_;
  std::optional<ClientPool> pool_;
  uint64_t last_tick_ = 0;  // that is to come; earlier ones don't
  Time ticks_at_{};
  Time ticked_at_{};
};

}  // namespace ringkv::simulation
