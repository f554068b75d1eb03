// The interface that every port for clients implements, and the parts of the node that a port may use.
//
// All calls happen on the loop thread.
#pragma once

#include "base/environment/log.h"
#include "base/environment/random.h"
#include "base/environment/time_slice.h"
#include "base/environment/transport.h"
#include "base/requests/client_message.h"
#include "base/requests/requester.h"
#include "base/statistics/metrics.h"
#include "base/time.h"
#include "ports/door_budget.h"
#include "ports/door_ticker.h"
#include "ports/gatekeeper.h"
#include "ports/hang_up_watch.h"
#include "ports/request_service.h"

namespace ringkv {

class SlowLog;

// The parts of the node that all ports use. They outlive the ports.
struct DoorSurroundings {
  Transport& transport;
  const Clock& clock;
  Random& random;
  Log& log;
  RequestService& service;
  DoorBudget& budget;
  const Gatekeeper& gatekeeper = Gatekeeper::without_logins();
  Turns& turns = Turns::timeless();
  SlowLog* slow_log = nullptr;
};

// Turns the bytes of one protocol into requests for the RequestService, and answers into bytes.
class RequestDoor : public ListenerHandler {
 public:
  // Gets the answer to a request of RequestService::submit_numbered(). Does nothing if the connection is
  // gone.
  virtual void answer(const Requester& requester, const ClientReply& reply) = 0;
  // Returns nullptr once the port has ended the connection. A port keeps a connection whose client has hung
  // up until its writes are answered.
  virtual HangUpWatch* hang_up_watch(ConnectionId connection) = 0;
  // Called when the pending numbered requests may never be answered. The port must not leave their clients
  // waiting.
  virtual void abandon_requests() { close_all(); }
  // Asks the clients to send no further request, if the protocol can say that.
  virtual void announce_stop(const Status& /*why*/) {}
  // Closes all connections once their output has been sent.
  virtual void close_all() = 0;

  // Ends the connections that are too slow. It is called once after each tick_pause().
  virtual void on_tick(const DoorTick& tick) = 0;
  virtual Duration tick_pause() const { return DoorTicker::kUsualPause; }
  // Ends the connections whose login has ended. It is called after each kLoginCheckPause, unless TLS is off.
  virtual void check_logins(Time now) = 0;

  virtual void add_to(Metrics& metrics) const = 0;
};

}  // namespace ringkv
