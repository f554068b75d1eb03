// The client's half of the protocol, without I/O: its nodes, its routes and its requests over one transport.
// Once a node serves it is asked for the ring, and again whenever an answer carries a newer epoch or refuses
// an older one; one such question at a time, and requests go on by what is known.
//
// Everything is called on one thread; `transport`'s handler is this.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "base/environment/random.h"
#include "base/environment/transport.h"
#include "base/requests/client_message.h"
#include "base/time.h"
#include "client/client_requests.h"
#include "client/client_router.h"
#include "client/client_routes.h"
#include "client/client_waits.h"
#include "ringkv/client.h"
#include "wire/client/wire_codec.h"

namespace ringkv {

class ClientPool final : public TransportHandler {
 public:
  using Done = ClientRequests::Done;

  // `options.nodes` isn't empty.
  ClientPool(const ClientOptions& options, Transport& transport, Clock& clock, Random& random);

  // Once: OK when a node serves and has told the ring or failed to; UNAVAILABLE when a round of all given
  // nodes found none, naming each with its reason. It is FORBIDDEN instead if ClientHome::denied().
  // A site that the options name must have been found too. INVALID_ARGUMENT if the cluster has no such site.
  void connect(std::function<void(const Status&)> done);

  // See ClientRequests and ClientWaits.
  void submit(ClientRequest&& request, Done done);
  void shut_down();

  void on_tick(Time now);
  Time tick_due_at() const;  // see LoopHandler

  // These functions let a shared store follow its node from one process to the next.
  bool is_served() const { return router_.home().serving(); }
  void dial();  // without the usual pauses
  void hang_up() { router_.home().node().hang_up(); }
  Status failure() const;
  bool has_node_left() const { return router_.home().node().failure_reason() == StatusReason::kNodeLeft; }
  uint64_t refusals() const { return refusals_; }
  bool has_requests() const { return !requests_.is_idle(); }

  // The given node that serves what isn't routed, or is tried.
  const std::string& node() const { return router_.home().node().address(); }
  // nullptr: none are known.
  const std::shared_ptr<const ClientRoutes>& routes() const { return router_.routes(); }

  void on_accepted(ConnectionId, ListenerId, const Remote&) override {}
  void on_connected(ConnectionId connection, const VerifiedIdentity& identity) override;
  size_t on_bytes(ConnectionId connection, std::string_view available) override;
  void on_closed(ConnectionId connection, const Status& why) override;

 private:
  ClientLink* link_of(ConnectionId connection) const;
  Status take_frame(ClientLink& link, const Frame& frame);
  void on_served(ClientLink& link);
  void on_failed(ClientLink& link, const Status& why);
  void on_lost(ClientLink& link, bool silent, const std::string& why);
  void watch(Time now);
  void tell_connected();

  void want_routes(ClientLink& link);
  void fetch_routes(ClientLink* link);
  void on_routes(const ClientReply& reply);
  Status resolve_site(const ClientReply& reply);
  void adopt(const RoutingTable& table);
  void fetch_later(Duration pause);

  ClientGround ground_;
  Clock& clock_;
  WireCodec codec_;
  ClientRouter router_;
  ClientRequests requests_;
  ClientWaits waits_;

  std::function<void(const Status&)> on_connected_;
  bool fetching_ = false;
  bool fetched_ = false;  // once, or tried
  Time fetch_not_before_{};
  Time fetch_at_ = Time::max();
  Duration refresh_pause_;
  Time last_tick_;
  uint64_t refusals_ = 0;  // of greetings
};

}  // namespace ringkv
