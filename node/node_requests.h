// Sends each request to the part of the node that serves it, or to the member that it names, as its row
// (base/requests/request_traits.h) says. Puts and reads wait here until the ring is known to be open, and are
// refused while a new cluster has too few members. A request for an unknown bucket waits until no later ring
// can have that bucket. It lives as long as one boot's data plane and membership.
//
// All calls happen on the loop thread.
#pragma once

#include <deque>
#include <string>
#include <string_view>

#include "base/requests/client_message.h"
#include "node/admin_service.h"
#include "node/first_puts.h"
#include "node/membership/first_members.h"
#include "node/node_waits.h"
#include "node/replies.h"

namespace ringkv {

class NodeRequests {
 public:
  NodeRequests(Environment& environment, Life& life, ClusterMember& member, Doors& doors,
               AdminService::Parts parts, FirstMembers first_members);

  // The caller has checked that the node serves and that the request is permitted.
  void route(const Requester& requester, ClientRequest&& request);

  NodeWaits& waits() { return waits_; }

  // Call after a ring was adopted.
  void on_ring();
  void on_tick(Time now);
  // True if no request waits here for a tick.
  bool is_idle() const { return first_puts_.empty() && admin_.is_idle(); }
  // Refuses the puts that wait for a change of the ring.
  void refuse_waiting(std::string_view reason);

 private:
  template <class Request>
  void serve(const Requester& requester, Request request, Time deadline);
  template <class Request>
  void serve_by_present_ring(const Requester& requester, Request request, Time deadline);
  template <class Request>
  void look_for_bucket(const Requester& requester, Request request, Time deadline);
  void call_roll(RollCall::Read read);
  void hand_over(const Requester& requester, ClientRequest&& request, Time deadline);
  void take_put(const Requester& requester, ClientPut put, Time deadline);
  bool lacks_members() const { return first_members_.lacks_expected(life_.ring().description()); }
  void open_ring();
  void refuse_first_puts(const std::deque<FirstPuts::Waiting>& puts, std::string_view reason);
  template <class Request>
  void take_first_read(const Requester& requester, Request request, Time deadline);

  Environment& environment_;
  Life& life_;
  ClusterMember& member_;
  const std::string name_;
  const Replies replies_;
  AdminService admin_;
  NodeWaits waits_;
  const FirstMembers first_members_;
  FirstPuts first_puts_;
  bool opening_ring_ = false;
};

}  // namespace ringkv
