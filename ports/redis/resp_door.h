// The Redis port (docs/redis.md). It owns the connections, and routes the node's answers to them.
//
// All calls happen on the loop thread.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "base/environment/transport.h"
#include "base/requests/client_message.h"
#include "base/requests/requester.h"
#include "base/statistics/metrics.h"
#include "base/time.h"
#include "ports/redis/resp_session.h"
#include "ports/request_door.h"
#include "ringkv/status.h"

namespace ringkv {

class RespConnection;

class RespDoor final : public RequestDoor {
 public:
  RespDoor(const DoorSurroundings& node, RespSettings settings)
      : port_{node, std::move(settings), node.clock.now(), OperationIds(node.random)} {}

  void answer(const Requester& requester, const ClientReply& reply) override;
  void on_tick(const DoorTick& tick) override;
  // Also closes the connections that have not logged in within the time limit.
  void check_logins(Time now) override;
  HangUpWatch* hang_up_watch(ConnectionId connection) override;
  void close_all() override;

  void add_to(Metrics& metrics) const override;

  bool owns(ConnectionId connection) const override;
  void on_accepted(ConnectionId connection, ListenerId listener, const Remote& from) override;
  size_t on_bytes(ConnectionId connection, std::string_view available) override;
  void on_closed(ConnectionId connection, const Status& why) override;

 private:
  std::vector<std::shared_ptr<RespConnection>> all_connections() const;

  RespPort port_;
  uint64_t ticks_cut_off_ = 0;
  // A connection may end during one of its own methods, so each caller holds a shared_ptr.
  std::map<ConnectionId, std::shared_ptr<RespConnection>> connections_;
};

}  // namespace ringkv
