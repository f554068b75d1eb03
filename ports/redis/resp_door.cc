#include "ports/redis/resp_door.h"

#include "base/text.h"
#include "ports/redis/resp_connection.h"
#include "ports/redis/sentinel/candidates.h"

namespace ringkv {

void RespDoor::answer(const Requester& requester, const ClientReply& reply) {
  const auto found = connections_.find(requester.connection);
  if (found != connections_.end()) std::shared_ptr(found->second)->on_reply(requester.request, reply);
}

HangUpWatch* RespDoor::hang_up_watch(ConnectionId connection) {
  const auto found = connections_.find(connection);
  return found == connections_.end() ? nullptr : &found->second->hang_up_watch();
}

void RespDoor::on_tick(const DoorTick& tick) {
  // The other sentinels need a few seconds to notice the cut. Until then, they would send the clients back.
  constexpr uint64_t kCloseAfterTicks = 5;
  if (port_.settings.own_address().empty() && connections_.empty()) return;
  const SentinelView site = port_.settings.sentinel_view();
  ticks_cut_off_ = site.is_cut_off ? ticks_cut_off_ + 1 : 0;
  const bool sends_away = ticks_cut_off_ == kCloseAfterTicks && !connections_.empty();
  if (sends_away)
    port_.node.log.warning(
        "node", cat("closing the Redis connections, because ", port_.settings.why_clients_should_leave()));
  for (const auto& connection : all_connections()) {
    if (sends_away) connection->stop_reading();
    connection->check_time(tick);
    connection->announce_master(site.candidates);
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

bool RespDoor::owns(ConnectionId connection) const { return connections_.contains(connection); }

void RespDoor::on_accepted(ConnectionId connection, ListenerId, const Remote& from) {
  const auto forget = [this, connection] { connections_.erase(connection); };
  connections_.emplace(connection, std::make_shared<RespConnection>(port_, connection, from, forget));
  port_.node.budget.add(connection, cat("Redis client ", from.address),
                        [this, connection] { std::shared_ptr(connections_.at(connection))->end(); });
  ++port_.connections;
  ++port_.totals.connections;
}

size_t RespDoor::on_bytes(ConnectionId connection, std::string_view available) {
  return std::shared_ptr(connections_.at(connection))->on_bytes(available);
}

void RespDoor::on_closed(ConnectionId connection, const Status&) {
  std::shared_ptr(connections_.at(connection))->on_hung_up();
}

}  // namespace ringkv
