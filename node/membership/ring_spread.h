// Holds back the answer to a ring change until the other members have the new ring.
//
// A change is chosen before most members learn of it. Waiting for all reachable members lets the caller use a
// new bucket at any of them at once. Waiting for a majority of the voters covers the remaining members:
// before one of them says that a bucket does not exist, it asks a majority (roll_call.h), and the two
// majorities overlap.
// All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <functional>
#include <set>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "gossip/electorate.h"
#include "gossip/messages.h"
#include "ringkv/status.h"

namespace ringkv {

class RingSpread {
 public:
  // How long a change waits for a silent member when a majority has the ring already.
  static constexpr Duration kPatience = std::chrono::seconds(1);

  using Done = std::function<void(Status)>;

  // Calls `done` once: with OK, or with UNKNOWN_OUTCOME if no majority has the ring by the deadline.
  void add(const Electorate& ring, Time now, Time deadline, Done done);
  void on(NodeId from, const EpochHeld& answer);
  // Call this after each add() or on(), and as time passes. `reachable` includes this node.
  void advance(const std::vector<NodeId>& reachable, Time now, GossipOutbox& outbox);

  void fail_all(const Status& why);
  bool idle() const { return waits_.empty(); }

 private:
  struct Wait {
    Electorate ring;
    Time patient_until;
    Time deadline;
    Done done;
    std::set<NodeId> holders = {};
    Time ask_again_at = {};

    bool has_majority() const;
  };

  std::vector<Wait> waits_;
};

}  // namespace ringkv
