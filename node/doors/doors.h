// All ways by which answers leave a node: the handlers of its request ports, and the callbacks of calls.
//
// All calls happen on the loop thread.
#pragma once

#include <string_view>
#include <utility>
#include <vector>

#include "base/client_message.h"
#include "base/requester.h"
#include "base/time.h"
#include "base/transport.h"
#include "node/doors/door_budget.h"
#include "node/doors/local_calls.h"
#include "node/doors/request_counts.h"

namespace ringkv {

// Turns the bytes of one protocol into requests for the RequestService, and answers into bytes.
class RequestDoor : public ListenerHandler {
 public:
  // Does nothing if the connection is gone.
  virtual void answer(const Requester& requester, const ClientReply& reply) = 0;
  // Called about once a second.
  virtual void on_tick(Time now) = 0;
  // Ends all connections once their output has left.
  virtual void close_all() = 0;
};

class Doors {
 public:
  // Each answer to a request with a ticket is counted in `counts`.
  Doors(const Transport& transport, RequestCounts& counts)
      : counts_(counts), budget_(transport), calls_(counts) {}

  // The door must stay valid as long as this object is used.
  void add(ListenerId listener, RequestDoor& door) { doors_.emplace_back(listener, &door); }
  DoorBudget& budget() { return budget_; }

  // Keeps the callback of a request to the given boot, and returns the address under which it is answered.
  Requester add_call(const ClientRequest& request, Boot boot, Time now, LocalCalls::Done done,
                     const RequestTicket& ticket = {});

  void answer(const Requester& requester, const ClientReply& reply);

  // Ends connections that are stuck, and calls that are overdue.
  void on_tick(Time now);
  // Ends all connections, and the calls that still wait.
  void close_all(std::string_view why);

 private:
  RequestCounts& counts_;
  DoorBudget budget_;
  LocalCalls calls_;
  std::vector<std::pair<ListenerId, RequestDoor*>> doors_;
};

}  // namespace ringkv
