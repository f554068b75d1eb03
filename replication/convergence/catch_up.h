// Decides when a node has caught up after its start, for `/readyz?caught_up=true`. The node must have no
// incomplete partition, and it must have finished an anti-entropy round with each reachable member that
// shares partitions with it. It then stays caught up until it loses data, whatever happens to the other
// members or the ring.
//
// All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "replication/convergence/convergence_environment.h"
#include "replication/convergence/rounds.h"

namespace ringkv {

class CatchUp {
 public:
  // Just after a start, a running member may not count as reachable yet. The node waits this long even for an
  // unreachable member.
  static constexpr Duration kPatienceWithUnreachable = std::chrono::seconds(3);
  // A member that accepts our connection but doesn't answer may still resolve our host name to an old
  // address.
  static constexpr Duration kPatienceWithSilent = std::chrono::seconds(60);

  // Both arguments are borrowed.
  CatchUp(const ConvergenceEnvironment& environment, Rounds& rounds)
      : environment_(environment), rounds_(rounds) {}

  // Call once the node serves. Until then its ring may be out of date.
  void start(Time now) { started_at_ = now; }
  void on_data_lost();
  // Call after the tick of the rounds. It does nothing once the node has caught up.
  void tick(Time now);

  // Returns what the node waits for, or nothing if it has caught up. If periodic anti-entropy is off, this
  // call also makes the node run rounds until it has caught up.
  std::vector<std::string> ask();

 private:
  bool is_awaited(NodeId source, Duration since_start) const;

  const ConvergenceEnvironment& environment_;
  Rounds& rounds_;
  std::optional<Time> started_at_;
  std::vector<NodeId> awaited_;  // as of the last tick
  bool has_caught_up_ = false;
};

}  // namespace ringkv
