#include "node/ports.h"

#include <utility>

#include "base/environment/listeners.h"
#include "ports/http/http_door.h"
#include "ports/native/client_door.h"
#include "ports/redis/resp_door.h"

namespace ringkv {

Ports::Ports(const Environment& environment, Parts parts)
    : doors_(environment.transport, environment.log, parts.counts, parts.gatekeeper),
      peer_door_(environment.transport, environment.clock, environment.log, faults_, parts.reception,
                 parts.guard, environment.turns),
      links_(environment.transport, environment.clock, environment.random, environment.log, faults_,
             std::move(parts.links), parts.guard),
      router_(links_) {
  const DoorSurroundings node{.transport = environment.transport,
                              .clock = environment.clock,
                              .random = environment.random,
                              .log = environment.log,
                              .service = parts.service,
                              .budget = doors_.budget(),
                              .gatekeeper = parts.gatekeeper,
                              .turns = environment.turns,
                              .slow_log = parts.resp.slow_log};
  auto http = std::make_unique<HttpDoor>(node, parts.http_hosts, parts.resp.ring, parts.http_idle_timeout);
  http_routes_ = &http->routes();
  auto client = std::make_unique<ClientDoor>(node, std::move(parts.welcome));
  client_door_ = client.get();
  add(kClientListener, std::move(client));
  add(kHttpListener, std::move(http));
  add(kRespListener, std::make_unique<RespDoor>(node, std::move(parts.resp)));
  router_.add(kPeerListener.id, peer_door_);
}

void Ports::add(const Listener& listener, std::unique_ptr<RequestDoor> door) {
  doors_.add(listener.id, *door);
  router_.add(listener.id, *door);
  request_doors_.push_back(std::move(door));
}

bool Ports::has_local_clients() const { return client_door_->has_local_clients(); }

void Ports::on_tick(Time now, const Status& ended) {
  const bool is_due = ticker_.take_due(now).has_value();
  // A client would go on asking this node for as long as it is connected to it.
  if (is_due && !ended.ok()) doors_.abandon_requests(ended.message());
  doors_.on_tick(now);
  if (is_due) peer_door_.on_tick(now);
}

void Ports::check_peer_proofs() {
  peer_door_.check_proofs();
  links_.check_proofs();
}

void Ports::close_peers() {
  peer_door_.close_all();
  links_.close_all();
}

void Ports::abandon_requests(std::string_view why) {
  doors_.abandon_requests(why);
  close_peers();
}

void Ports::close_all(std::string_view why) {
  doors_.close_all(why);
  close_peers();
}

void Ports::add_to(Metrics& metrics) const {
  metrics.gauge("peer_port.connections", peer_door_.statistics().connections_now,
                "Open connections from other nodes.");
  doors_.add_to(metrics);
}

}  // namespace ringkv
