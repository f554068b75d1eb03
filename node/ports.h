// All connections of a node: its three ports for clients, its port for other nodes, and the links that it
// dials. A new protocol is registered here.
//
// All calls happen on the loop thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/environment/transport.h"
#include "base/requests/client_message.h"
#include "base/statistics/metrics.h"
#include "base/time.h"
#include "node/connection_router.h"
#include "node/data_plane/environment.h"
#include "node/peer/peer_door.h"
#include "node/peer/peer_faults.h"
#include "node/peer/peer_guard.h"
#include "node/peer/peer_links.h"
#include "ports/door_ticker.h"
#include "ports/doors.h"
#include "ports/redis/resp_settings.h"
#include "ringkv/status.h"

namespace ringkv {

class ClientDoor;
class HttpRoutes;

class Ports {
 public:
  // The referenced objects must outlive the ports.
  struct Parts {
    RequestService& service;
    RequestCounts& counts;
    const Gatekeeper& gatekeeper;
    std::function<Result<Welcome>()> welcome;  // answers the greeting on the client port
    std::vector<std::string> http_hosts;
    Duration http_idle_timeout;
    RespSettings resp;
    PeerReception& reception;
    const PeerGuard& guard;
    PeerLinks::Callbacks links;
  };

  Ports(const Environment& environment, Parts parts);

  TransportHandler& transport_handler() { return router_; }
  Doors& doors() { return doors_; }
  HttpRoutes& http_routes() { return *http_routes_; }
  PeerDoor& peer_door() { return peer_door_; }
  PeerLinks& links() { return links_; }
  const PeerLinks& links() const { return links_; }
  PeerFaults& faults() { return faults_; }
  bool has_local_clients() const;  // See ClientDoor.

  // Ticks all ports, but not the links. `ended` is an error once the node will never serve again.
  void on_tick(Time now, const Status& ended);

  // Ends the connections to and from other nodes that no longer prove a member's key.
  void check_peer_proofs();
  // Ends all connections to and from other nodes.
  void close_peers();
  // Like close_peers(), but it also abandons all client requests. The HTTP port keeps its connections.
  void abandon_requests(std::string_view why);
  void close_all(std::string_view why);

  void add_to(Metrics& metrics) const;

 private:
  void add(const Listener& listener, std::unique_ptr<RequestDoor> door);

  Doors doors_;
  std::vector<std::unique_ptr<RequestDoor>> request_doors_;
  const ClientDoor* client_door_ = nullptr;  // owned by one of request_doors_
  HttpRoutes* http_routes_ = nullptr;        // owned by one of request_doors_
  PeerFaults faults_;
  PeerDoor peer_door_;
  PeerLinks links_;
  ConnectionRouter router_;
  DoorTicker ticker_{DoorTicker::kUsualPause};
};

}  // namespace ringkv
