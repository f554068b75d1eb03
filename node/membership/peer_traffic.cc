#include "node/membership/peer_traffic.h"

#include <type_traits>
#include <utility>

#include "node/data_plane/life.h"

namespace ringkv {
namespace {

// Until the members have answered its greeting, a node can't know whether its directory is an older copy.
bool is_read(const PeerMessage& message) {
  return std::holds_alternative<ReplicaGet>(message) || std::holds_alternative<ReplicaScan>(message) ||
         std::holds_alternative<IndexRead>(message);
}

// Such a copy must not promise, vote or stamp either. Nor does the node know yet which owners are up.
bool needs_greetings(const PeerMessage& message) {
  if (const auto* forwarded = std::get_if<ForwardedRequest>(&message))
    return std::holds_alternative<ClientPut>(forwarded->body.body) && !forwarded->relay_to;
  return std::holds_alternative<RegisterPrepare>(message) ||
         std::holds_alternative<RegisterAccept>(message) || std::holds_alternative<RegisterRead>(message);
}

}  // namespace

PeerTraffic::PeerTraffic(NodeId self, const Clock& clock, Life& life, PeerLinks& links, OnGossip on_gossip)
    : clock_(clock),
      life_(life),
      links_(links),
      on_gossip_(std::move(on_gossip)),
      gate_(
          self,
          [this](NodeId from, PeerMessage&& message) { life_.on_peer_message(from, std::move(message)); },
          [this](NodeId to, const PeerMessage& message) { send(to, message); }) {
  links_.set_retired_boots(&life_.store().retired());
}

void PeerTraffic::on_message(NodeId from, EpochGate::RingOrder theirs, PeerMessage&& message) {
  const Time now = clock_.now();
  gate_.look_at(from, theirs, life_.ring(), now);
  const bool is_gossip = std::visit(
      [&]<class Body>(Body& body) {
        constexpr bool kOfGossip = std::is_constructible_v<GossipMessage, Body>;
        if constexpr (kOfGossip) on_gossip_(from, GossipMessage(std::move(body)));
        return kOfGossip;
      },
      message);
  if (is_gossip) return;
  if (const auto* pin = serves_reads_ ? nullptr : std::get_if<PinRequest>(&message);
      pin != nullptr && pin->step == PinStep::kHold)
    return send(from, PinReply{.cut = pin->cut, .status = unavailable("is starting")});
  if (!serves_reads_ && is_read(message))
    return gate_.refuse(from, life_.ring(), message,
                        unavailable("is starting and has not heard from all members yet"));
  if (!serves_reads_ && needs_greetings(message)) {
    return gate_.refuse(from, life_.ring(), message,
                        unavailable("an owner is starting and has not heard from all members yet")
                            .with_reason(StatusReason::kCannotPropose));
  }
  gate_.on_message(from, theirs, life_.ring(), std::move(message), now);
}

void PeerTraffic::send(NodeId to, const PeerMessage& message) {
  links_.send(to, message, life_.ring().description().lineage, life_.ring().epoch());
}

void PeerTraffic::add_to(Metrics& metrics) const {
  const EpochGate::Statistics& gate = gate_.statistics();
  metrics.counter("ring.requests_refused_stale", gate.refused, "Requests from nodes with an older ring.");
  metrics.counter("ring.requests_held", gate.held, "Requests that waited for a newer ring to arrive.");
  metrics.counter("ring.requests_held_in_vain", gate.dropped,
                  "Requests that gave up waiting for a newer ring.");
}

}  // namespace ringkv
