// Which part of a node a connection belongs to: the handler of the listener that accepted it, or the links
// that dialed it. A part that has ended a connection itself knows it no more, and what still comes goes
// nowhere.
//
// Loop thread.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/environment/transport.h"

namespace ringkv {

class ConnectionRouter final : public TransportHandler {
 public:
  explicit ConnectionRouter(TransportHandler& links) : links_(links) {}

  // Every listener needs a handler before it accepts a connection.
  void add(ListenerId listener, ListenerHandler& handler) { handlers_.emplace_back(listener, &handler); }

  ListenerHandler& handler_of(ListenerId listener) const {
    const auto found = std::find_if(handlers_.begin(), handlers_.end(),
                                    [listener](const auto& entry) { return entry.first == listener; });
    CHECK(found != handlers_.end());
    return *found->second;
  }

  void on_accepted(ConnectionId connection, ListenerId listener, const Remote& from) override {
    handler_of(listener).on_accepted(connection, listener, from);
  }
  void on_connected(ConnectionId connection, const VerifiedIdentity& identity) override {
    links_.on_connected(connection, identity);
  }
  size_t on_bytes(ConnectionId connection, std::string_view available) override {
    return part_of(connection).on_bytes(connection, available);
  }
  void on_closed(ConnectionId connection, const Status& why) override {
    part_of(connection).on_closed(connection, why);
  }

 private:
  TransportHandler& part_of(ConnectionId connection) {
    for (const auto& [id, handler] : handlers_) {
      if (handler->owns(connection)) return *handler;
    }
    return links_;
  }

  TransportHandler& links_;
  std::vector<std::pair<ListenerId, ListenerHandler*>> handlers_;
};

}  // namespace ringkv
