#include "ports/http/http_door.h"

#include <utility>

#include "base/environment/listeners.h"
#include "base/text.h"
#include "ports/http/admin/bucket_routes.h"
#include "ports/http/admin/command_routes.h"
#include "ports/http/admin/plan_routes.h"
#include "ports/http/admin/report_routes.h"
#include "ports/http/admin/shared_reports.h"
#include "ports/http/admin/site_routes.h"
#include "ports/http/keys/atomic_route.h"
#include "ports/http/keys/batch_route.h"
#include "ports/http/keys/count_route.h"
#include "ports/http/keys/group_sample_route.h"
#include "ports/http/keys/key_operations.h"
#include "ports/http/keys/key_routes.h"
#include "ports/http/keys/update_route.h"
#include "ports/http/keys/watch_route.h"
#include "ports/http/pages/console_routes.h"
#include "ports/http/pages/openapi_route.h"

namespace ringkv {

HttpDoor::HttpDoor(const DoorSurroundings& node, const std::vector<std::string>& hosts, PresentRing ring,
                   Duration idle_max)
    : shared_{.node = node,
              .guard = BrowserGuard(hosts),
              .waits_max = node.transport.connections_max(kHttpListener) / 2,
              .idle_max = idle_max} {
  shared_.on_ended = [this](ConnectionId connection) {
    shared_.node.budget.remove(connection);
    connections_.erase(connection);
  };
  add_group_sample_route(routes(), ring, node.clock);
  const auto operations = std::make_shared<KeyOperations>(node.random, std::move(ring));
  add_key_routes(routes(), operations, node.budget);
  add_count_route(routes(), node.clock);
  add_watch_route(routes(), node.budget);
  add_batch_route(routes(), operations, node.clock, node.budget, node.turns);
  add_update_route(routes(), operations);
  add_atomic_route(routes(), operations);
  const auto reports = std::make_shared<SharedReports>(node.clock);
  add_report_routes(routes(), reports);
  add_bucket_routes(routes());
  add_site_routes(routes());
  add_plan_routes(routes(), reports, node.random);
  add_command_routes(routes(), reports, node.clock);
  add_openapi_route(routes());
  add_console_routes(routes());
}

HangUpWatch* HttpDoor::hang_up_watch(ConnectionId connection) {
  const auto found = connections_.find(connection);
  return found == connections_.end() ? nullptr : &found->second->hang_up_watch();
}

void HttpDoor::on_tick(const DoorTick& tick) {
  for (const auto& connection : all_connections()) connection->check_time(tick);
}

void HttpDoor::check_logins(Time now) {
  for (const auto& connection : all_connections()) connection->check_login(now);
}

void HttpDoor::close_all() {
  for (const auto& connection : all_connections()) connection->end();
}

// A copy, because a connection that ends removes itself from the map.
std::vector<std::shared_ptr<HttpConnection>> HttpDoor::all_connections() const {
  std::vector<std::shared_ptr<HttpConnection>> all;
  for (const auto& [id, connection] : connections_) all.push_back(connection);
  return all;
}

void HttpDoor::add_to(Metrics& metrics) const {
  metrics.gauge("http.connections", connections_.size(), "Open HTTP connections.");
  metrics.counter("http.refused_requests", shared_.refused_requests,
                  "HTTP requests whose refusal ended their connection.");
}

void HttpDoor::on_accepted(ConnectionId connection, ListenerId, const Remote& from) {
  connections_.emplace(connection, std::make_shared<HttpConnection>(shared_, connection, from));
  shared_.node.budget.add(connection, cat("HTTP client ", from.address),
                          [this, connection] { std::shared_ptr(connections_.at(connection))->end(); });
}

size_t HttpDoor::on_bytes(ConnectionId connection, std::string_view available) {
  return std::shared_ptr(connections_.at(connection))->on_bytes(available);
}

void HttpDoor::on_closed(ConnectionId connection, const Status&) {
  std::shared_ptr(connections_.at(connection))->on_hung_up();
}

}  // namespace ringkv
