// The steps of a node's clean stop. The node hands its work to the other members, finishes the requests that
// it has accepted, flushes its store, and closes its ports.
//
// All calls happen on the loop thread.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "base/time.h"
#include "node/data_plane/environment.h"
#include "ringkv/status.h"

namespace ringkv {

class ClusterMember;
class Life;
class Ports;

class NodeStop {
 public:
  // A stop can come at any time, so the pointers may be null.
  struct NodeState {
    Life* life = nullptr;
    ClusterMember* member = nullptr;
    bool is_serving = false;
    bool is_opening = false;
    bool has_failed = false;
    std::string disk_failure;
    std::string why_not_serving;
  };

  // Requests that have not ended by `until` fail. `done` is called once nothing runs off the loop.
  NodeStop(Environment& environment, Ports& ports, std::string name, Time until,
           std::function<void(Status)> done)
      : environment_(environment),
        ports_(ports),
        name_(std::move(name)),
        until_(until),
        done_(std::move(done)) {}

  void begin_handover(ClusterMember& member, const std::string& why);
  // The node serves clients until the handover ends. Otherwise, clients that ignore the stop notice would be
  // refused for seconds.
  bool is_handing_over() const { return handover_began_at_.has_value(); }
  // Returns whether an accepted request may still begin.
  bool has_time() const { return !has_finished_requests_ && environment_.clock.now() < until_; }
  // Call this at each tick.
  void advance(const NodeState& node, Time now);

 private:
  bool awaits_handover(const NodeState& node, Time now) const;
  void end(Status status);

  Environment& environment_;
  Ports& ports_;
  const std::string name_;
  const Time until_;
  std::function<void(Status)> done_;
  std::optional<Time> handover_began_at_;
  bool has_closed_peers_ = false;
  bool has_finished_requests_ = false;
  std::optional<Status> flushed_;  // It is set while the stop waits only for reclaims.
};

}  // namespace ringkv
