// The HTTP port: its connections and its routes.
//
// It is not one of the node's Doors, because it must keep its connections when the store fails: probes still
// get answers then. Its requests are calls with a callback, and the node answers each of those.
//
// All calls happen on the loop thread.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/metrics.h"
#include "base/transport.h"
#include "node/doors/http/http_connection.h"
#include "node/doors/http/http_routes.h"

namespace ringkv {

class HttpDoor final : public ListenerHandler {
 public:
  // `hosts` are the names that it answers to; see BrowserGuard.
  HttpDoor(const HttpSurroundings& node, const std::vector<std::string>& hosts);

  // The node adds the routes that look into it.
  HttpRoutes& routes() { return shared_.routes; }

  // Ends the connections that are idle or too slow, and those whose login has ended.
  void on_tick(Time now);
  void close_all();

  size_t connections() const { return connections_.size(); }
  void add_to(Metrics& metrics) const;

  bool owns(ConnectionId connection) const override { return connections_.contains(connection); }
  void on_accepted(ConnectionId connection, ListenerId listener, const Remote& from) override;
  size_t on_bytes(ConnectionId connection, std::string_view available) override;
  void on_closed(ConnectionId connection, const Status& why) override;

 private:
  std::vector<std::shared_ptr<HttpConnection>> all_connections() const;

  HttpConnection::Shared shared_;
  std::map<ConnectionId, std::shared_ptr<HttpConnection>> connections_;
  Time checked_at_;
};

}  // namespace ringkv
