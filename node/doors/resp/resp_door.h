// The Redis port (docs/redis.md): its connections, and the way back from the node's answers to them.
//
// All calls happen on the loop thread.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string_view>
#include <vector>

#include "base/client_message.h"
#include "base/metrics.h"
#include "base/requester.h"
#include "base/time.h"
#include "base/transport.h"
#include "node/doors/doors.h"
#include "node/doors/resp/resp_session.h"
#include "ringkv/status.h"

namespace ringkv {

class RespConnection;

class RespDoor final : public RequestDoor {
 public:
  explicit RespDoor(const RespSurroundings& node) : port_{node, node.clock.now()} {}

  void answer(const Requester& requester, const ClientReply& reply) override;
  void on_tick(Time now) override;
  // Ends the connections whose login has ended or has not come. Call it on every tick of the loop.
  void check_logins(Time now);
  void close_all() override;

  void add_to(Metrics& metrics) const;

  bool owns(ConnectionId connection) const override;
  void on_accepted(ConnectionId connection, ListenerId listener, const Remote& from) override;
  size_t on_bytes(ConnectionId connection, std::string_view available) override;
  void on_closed(ConnectionId connection, const Status& why) override;

 private:
  std::vector<std::shared_ptr<RespConnection>> all_connections() const;

  RespPort port_;
  // A connection may end during a call of it, so each call holds a pointer.
  std::map<ConnectionId, std::shared_ptr<RespConnection>> connections_;
  Time last_tick_;
  Time logins_checked_at_;
};

}  // namespace ringkv
