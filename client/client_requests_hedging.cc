// How a get is asked a second time while its node stalls.

#include <algorithm>
#include <utility>

#include "base/plants.h"
#include "client/client_requests.h"

namespace ringkv {
namespace {

// Under way. Nodes that stall because they have too much to do must not be given twice as much.
constexpr size_t kHedgesMax = 16;

bool stalls(const ClientLink& link, Time now) {
  return link.node().stalls(/*of_puts=*/false).is_stalled(now);
}

}  // namespace

void ClientRequests::hedge_stalled_gets(Time now) {
  if (!ground_.options.route || requests_.empty()) return;
  const auto holds_up = [now](const ClientLink* link) { return link->under_way() > 0 && stalls(*link, now); };
  if (std::none_of(router_.links().begin(), router_.links().end(), holds_up)) return;
  std::vector<Number> held_up;
  for (const Number number : requests_.numbers()) {
    const Request& request = requests_.at(number);
    const bool may_be_hedged = request.is_get() && request.hedging == Hedging::kNone;
    if (may_be_hedged && request.at == At::kOnWire && stalls(*request.link, now)) held_up.push_back(number);
  }
  for (const Number number : held_up) {
    if (hedges_ == kHedgesMax) return;
    Request* const found = requests_.find(number);
    if (found == nullptr) continue;
    const ClientLink* other = other_link_for(*found, now);
    if (other != nullptr && !stalls(*other, now)) hedge(number, *found);
  }
}

void ClientRequests::hedge(Number number, Request& request) {
  Request second;
  second.request = {request.request.body, request.deadline - clock_.now()};
  second.done = [this](const ClientReply&) { --hedges_; };
  second.key = request.key;
  second.own = true;
  second.is_known_local = request.is_known_local;
  second.hedging = Hedging::kIsHedge;
  second.twin = number;
  request.hedging = Hedging::kWasHedged;
  ++hedges_;
  take(std::move(second));
}

// Such a get is always answered as unconfirmed.
bool ClientRequests::reads_below_majority(const Request& request) const {
  if (planted(Plant::kDropUnconfirmedHedge)) return false;
  const std::shared_ptr<const ClientRoutes>& routes = router_.routes();
  return routes != nullptr && routes->reads_below_majority(std::get<ClientGet>(request.request.body));
}

// Anything less than the first node may yet say is dropped, and nothing is learnt from it: the next blind put
// must not claim what its user was never shown.
void ClientRequests::settle_hedge(Number number, ClientReply&& reply) {
  const auto* result = std::get_if<GetResult>(&reply.body);
  const Request& second = requests_.at(number);
  const bool lacks_confirmation = result != nullptr && result->unconfirmed && !reads_below_majority(second);
  if (!reply.status.ok() || lacks_confirmation) return finish(number, {});
  settle(second.twin, std::move(reply));
}

}  // namespace ringkv
