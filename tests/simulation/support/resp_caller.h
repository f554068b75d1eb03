// A machine with one connection to the Redis port of a node of a SmallRing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/text.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {

class RespCaller final : private TransportHandler {
 public:
  using Lines = std::vector<std::string>;

  RespCaller(SmallRing& ring, uint32_t node, std::string_view name = "resp-caller")
      : ring_(ring), host_(ring.network(), cat(name, "-", node)) {
    host_.attach(*this, [this] { host_.flush(); });
    connection_ = host_.connect(ring_.node(node).resp_address(), {});
    CHECK(ring_.pass_until([this] { return connected_; }));
  }

  // Sends inline commands in one piece. The reply to each must not be an array.
  void send(const Lines& commands) {
    for (const std::string& command : commands) host_.output(connection_) += cat(command, "\r\n");
    awaited_ += commands.size();
    host_.flush();
  }
  // Waits for all replies, or for the end of the connection. A bulk string is returned without its length.
  Lines replies() {
    CHECK(ring_.pass_until([this] { return replies_.size() >= awaited_ || !connected_; }));
    awaited_ = 0;
    return std::exchange(replies_, {});
  }
  Lines call(const Lines& commands) {
    send(commands);
    return replies();
  }
  void hang_up() { host_.close(connection_); }

 private:
  void on_accepted(ConnectionId, ListenerId, const Remote&) override {}
  void on_connected(ConnectionId, const VerifiedIdentity&) override { connected_ = true; }
  size_t on_bytes(ConnectionId, std::string_view available) override {
    size_t used = 0;
    for (size_t end = available.find("\r\n"); end != std::string_view::npos;
         end = available.find("\r\n", used)) {
      const std::string_view line = available.substr(used, end - used);
      if (!line.starts_with('$') || line == "$-1") replies_.emplace_back(line);
      used = end + 2;
    }
    return used;
  }
  void on_closed(ConnectionId, const Status&) override { connected_ = false; }

  SmallRing& ring_;
  SimulatedHost host_;
  ConnectionId connection_ = 0;
  bool connected_ = false;
  size_t awaited_ = 0;
  Lines replies_;
};

}  // namespace ringkv::simulation
