// Carries messages between the links and the parts of one boot. Gossip goes to membership. Everything else
// goes through the epoch gate straight to the data plane. Each outgoing message is marked with the present
// ring.
//
// All calls happen on the loop thread.
#pragma once

#include <functional>

#include "base/statistics/metrics.h"
#include "base/time.h"
#include "node/membership/epoch_gate.h"
#include "node/peer/peer_links.h"

namespace ringkv {

class Life;

class PeerTraffic {
 public:
  using OnGossip = std::function<void(NodeId from, GossipMessage)>;

  PeerTraffic(NodeId self, const Clock& clock, Life& life, PeerLinks& links, OnGossip on_gossip);
  ~PeerTraffic() { links_.set_retired_boots(nullptr); }
  PeerTraffic(const PeerTraffic&) = delete;
  PeerTraffic& operator=(const PeerTraffic&) = delete;

  // `theirs` is the ring that the sender had.
  void on_message(NodeId from, EpochGate::RingOrder theirs, PeerMessage&& message);
  void send(NodeId to, const PeerMessage& message);

  // Reads are refused until this is called. A member that hasn't answered the greeting yet may know that this
  // node's directory is an older copy.
  void start_serving_reads() { serves_reads_ = true; }

  EpochGate& gate() { return gate_; }
  void add_to(Metrics& metrics) const;

 private:
  const Clock& clock_;
  Life& life_;
  PeerLinks& links_;
  const OnGossip on_gossip_;
  EpochGate gate_;
  bool serves_reads_ = false;
};

}  // namespace ringkv
