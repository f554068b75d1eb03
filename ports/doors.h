// Routes each answer of a node to the port that received the request, or to the callback of a local call.
//
// All calls happen on the loop thread.
#pragma once

#include <string_view>
#include <vector>

#include "base/environment/log.h"
#include "base/environment/transport.h"
#include "base/requests/client_message.h"
#include "base/requests/requester.h"
#include "base/statistics/metrics.h"
#include "base/time.h"
#include "ports/door_budget.h"
#include "ports/door_ticker.h"
#include "ports/gatekeeper.h"
#include "ports/local_calls.h"
#include "ports/request_counts.h"
#include "ports/request_door.h"

namespace ringkv {

class Doors {
 public:
  // Each answer to a request with a ticket is counted in `counts`.
  Doors(const Transport& transport, Log& log, RequestCounts& counts, const Gatekeeper& gatekeeper)
      : counts_(counts), gatekeeper_(gatekeeper), budget_(transport, log), calls_(counts) {}

  // `door` must stay valid as long as this object is used.
  void add(ListenerId listener, RequestDoor& door);
  DoorBudget& budget() { return budget_; }

  // Stores the callback of a request to the given boot. Returns the Requester to pass to answer().
  Requester add_call(const ClientRequest& request, Boot boot, Time now, LocalCalls::Done done,
                     const RequestTicket& ticket = {}, ListenerId counted_door = kNoListener);

  void answer(const Requester& requester, const ClientReply& reply);
  void answer(const Requester& requester, ClientReply&& reply);  // A local call gets it without a copy.

  // Whether a write that has waited this long for admission must be dropped (hang_up_watch.h). That is also
  // so if the port has ended its connection.
  bool has_given_up(ListenerId listener, ConnectionId connection, Duration waited);

  // Ends connections that are stuck or whose login has ended, and calls that are overdue. Call it on every
  // tick of the loop.
  void on_tick(Time now);
  // Call this when the node can no longer answer its pending requests. It ends the waiting calls, and closes
  // the connections that might wait for a numbered request.
  void abandon_requests(std::string_view why);
  // Calls abandon_requests(), and then closes all other connections.
  void close_all(std::string_view why);
  void announce_stop(const Status& why);

  void add_to(Metrics& metrics) const;

 private:
  struct Entry {
    ListenerId listener;
    RequestDoor* door;
    DoorTicker ticker;
  };

  RequestCounts& counts_;
  const Gatekeeper& gatekeeper_;
  DoorBudget budget_;
  LocalCalls calls_;
  std::vector<Entry> doors_;
  DoorTicker ticker_{DoorTicker::kUsualPause};
  DoorTicker login_ticker_{kLoginCheckPause};
};

}  // namespace ringkv
