// Whom it makes sense to ask now: liveness as replication sees it. A local opinion that routes requests and
// decides nothing else; the ring says who owns what.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "base/ids.h"
#include "base/time.h"

namespace ringkv {

enum class Health : uint8_t { kAlive = 0, kSuspect = 1, kDown = 2 };

struct ClusterView {
  // Members that can't be asked: the failure detector calls them DOWN, no connection to them comes about, or
  // they answer others and not this node. In order.
  std::vector<NodeId> unreachable;
  // Those of them whose connection still stands, in order. Such a node may only be paused, and then serves
  // what it was sent when it goes on.
  std::vector<NodeId> silent = {};
  // Members that have answered only through other nodes for some seconds, in order. Only reports use this.
  std::vector<NodeId> cut_off = {};
  // The round trips to the far members (base/statistics/round_trip.h).
  std::map<NodeId, Duration> round_trips = {};
  // These members stamp a write only if no other owner can. The list is in order, and may include this node.
  std::vector<NodeId> unfit = {};
  // This member answers, but its disk has stalled, so requests treat its copies as unreachable. It may be
  // this node.
  std::optional<NodeId> passed_over = {};
  // The boots of this node and of the members that seem to run, in order. Only atomic writes need the list,
  // so it is empty until the cluster uses them.
  std::vector<Boot> running_boots = {};
  // The unreachable members that have answered the latest probe through another node, in order.
  std::vector<NodeId> indirect = {};
  // The members that are not known to have kThisReleaseFeature, in order. Lost members are left out, because
  // they come back only by joining.
  std::vector<NodeId> not_upgraded = {};

  bool is_cut_off(NodeId node) const { return std::binary_search(cut_off.begin(), cut_off.end(), node); }
  bool is_reachable(NodeId node) const {
    return !std::binary_search(unreachable.begin(), unreachable.end(), node);
  }
  bool is_indirect(NodeId node) const { return std::binary_search(indirect.begin(), indirect.end(), node); }
  // These two turn false again if a member goes back to the previous release. They may choose a message, but
  // a new stored format needs a feature in the ring (base/ring/features.h).
  bool runs_this_release(NodeId member) const { return !std::ranges::binary_search(not_upgraded, member); }
  bool all_run_this_release() const { return not_upgraded.empty(); }
  bool is_fit(NodeId node) const { return !std::binary_search(unfit.begin(), unfit.end(), node); }
  bool is_silent(NodeId node) const { return std::binary_search(silent.begin(), silent.end(), node); }
  bool seems_ended(Boot boot) const {
    return !running_boots.empty() && !std::binary_search(running_boots.begin(), running_boots.end(), boot);
  }
  // Returns zero if the member is near or has not been measured yet.
  Duration round_trip(NodeId node) const {
    const auto far = round_trips.find(node);
    return far == round_trips.end() ? Duration::zero() : far->second;
  }

  friend bool operator==(const ClusterView&, const ClusterView&) = default;
};

}  // namespace ringkv
