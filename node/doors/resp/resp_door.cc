#include "node/doors/resp/resp_door.h"

#include "base/text.h"
#include "node/doors/resp/resp_connection.h"
#include "node/doors/resp/sentinel/candidates.h"

namespace ringkv {

void RespDoor::answer(const Requester& requester, const ClientReply& reply) {
  const auto found = connections_.find(requester.connection);
  if (found != connections_.end()) std::shared_ptr(found->second)->on_reply(requester.request, reply);
}

void RespDoor::on_tick(const DoorTick& tick) {
  if (connections_.empty()) return;
  const SentinelCandidates candidates = known_candidates(port_.settings);
  for (const auto& connection : all_connections()) {
    connection->check_time(tick);
    connection->announce_master(candidates);
  }
}

void RespDoor::check_logins(Time now) {
  for (const auto& connection : all_connections()) connection->check_login(now);
}

void RespDoor::close_all() {
  for (const auto& connection : all_connections()) connection->end();
}

// A copy, because a connection that ends removes itself from the map.
std::vector<std::shared_ptr<RespConnection>> RespDoor::all_connections() const {
  std::vector<std::shared_ptr<RespConnection>> all;
  for (const auto& [id, connection] : connections_) all.push_back(connection);
  return all;
}

void RespDoor::add_to(Metrics& metrics) const {
  metrics.gauge("resp.connections", port_.connections, "Open connections to the Redis port.");
}

bool RespDoor::owns(ConnectionId connection) const {
  const auto found = connections_.find(connection);
  return found != connections_.end() && found->second->is_connected();
}

void RespDoor::on_accepted(ConnectionId connection, ListenerId, const Remote& from) {
  const auto forget = [this, connection] { connections_.erase(connection); };
  connections_.emplace(connection, std::make_shared<RespConnection>(port_, connection, from, forget));
  port_.node.budget.add(connection, cat("Redis client ", from.address),
                        [this, connection] { std::shared_ptr(connections_.at(connection))->end(); });
  ++port_.connections;
}

size_t RespDoor::on_bytes(ConnectionId connection, std::string_view available) {
  return std::shared_ptr(connections_.at(connection))->on_bytes(available);
}

void RespDoor::on_closed(ConnectionId connection, const Status&) {
  std::shared_ptr(connections_.at(connection))->on_hung_up();
}

}  // namespace ringkv
