// The HTTP port: its connections and its routes.
//
// All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/environment/transport.h"
#include "base/statistics/metrics.h"
#include "ports/http/http_connection.h"
#include "ports/http/http_routes.h"
#include "ports/present_ring.h"
#include "ports/request_door.h"

namespace ringkv {

class HttpDoor final : public RequestDoor {
 public:
  // `hosts` are the host names that the port accepts; see BrowserGuard.
  HttpDoor(const DoorSurroundings& node, const std::vector<std::string>& hosts,
           PresentRing ring = &no_present_ring, Duration idle_max = HttpConnection::kIdleMaxDefault);

  // The node uses this to add the routes that need its internal state.
  HttpRoutes& routes() { return shared_.routes; }

  // These two do nothing, because this port submits its requests with callbacks, and the node calls every
  // callback. The connections therefore stay open when the store fails, so that probes still get answers.
  void answer(const Requester&, const ClientReply&) override {}
  void abandon_requests() override {}
  void close_all() override;

  HangUpWatch* hang_up_watch(ConnectionId connection) override;
  void on_tick(const DoorTick& tick) override;
  // The interval is short, because a connection that ends with a large response is closed only on a tick. A
  // client that reads until the connection closes has to wait for that tick.
  Duration tick_pause() const override { return std::chrono::milliseconds(250); }
  void check_logins(Time now) override;

  size_t connections() const { return connections_.size(); }
  void add_to(Metrics& metrics) const override;

  bool owns(ConnectionId connection) const override { return connections_.contains(connection); }
  void on_accepted(ConnectionId connection, ListenerId listener, const Remote& from) override;
  size_t on_bytes(ConnectionId connection, std::string_view available) override;
  void on_closed(ConnectionId connection, const Status& why) override;

 private:
  std::vector<std::shared_ptr<HttpConnection>> all_connections() const;

  HttpConnection::Shared shared_;
  std::map<ConnectionId, std::shared_ptr<HttpConnection>> connections_;
};

}  // namespace ringkv
