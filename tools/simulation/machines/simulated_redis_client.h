// A machine that sends commands to Redis ports. Each call has a connection of its own, so calls don't wait
// for each other.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/simulation/machines/simulated_network.h"

namespace ringkv::simulation {

class SimulatedRedisClient final : private TransportHandler {
 public:
  using Command = std::vector<std::string>;
  struct Reply {
    char type = '-';                       // This is its first byte. A broken connection counts as an error.
    std::optional<std::string> text = {};  // nothing: nil
  };
  using Done = std::function<void(const Reply&)>;

  SimulatedRedisClient(SimulatedNetwork& network, std::string name);

  // Selects the bucket and sends the command. The reply must not be an array, or contain a line end.
  void call(const Address& port, const std::string& bucket, const Command& command, Done done);

  const std::string& name() const { return host_.name(); }

 private:
  struct Call {
    std::string request;
    Done done;
  };

  void on_accepted(ConnectionId, ListenerId, const Remote&) override {}
  void on_connected(ConnectionId connection, const VerifiedIdentity& identity) override;
  size_t on_bytes(ConnectionId connection, std::string_view available) override;
  void on_closed(ConnectionId connection, const Status& why) override;

  SimulatedHost host_;
  std::map<ConnectionId, Call> calls_;
};

}  // namespace ringkv::simulation
