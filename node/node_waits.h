// Connects the watches of the data plane to the rest of the node. It passes their reads through the node's
// ordinary routing, and records the feature `watch` when the first of them needs it.
//
// All calls happen on the loop thread.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "node/data_plane/life.h"
#include "node/membership/cluster_member.h"
#include "ports/doors.h"

namespace ringkv {

class NodeWaits {
 public:
  using Route = std::function<void(const Requester&, ClientRequest&&)>;

  NodeWaits(const Clock& clock, Life& life, ClusterMember& member, Doors& doors, Route route)
      : clock_(clock), life_(life), member_(member), doors_(doors), route_(std::move(route)) {}
  ~NodeWaits() { *alive_ = false; }
  NodeWaits(const NodeWaits&) = delete;
  NodeWaits& operator=(const NodeWaits&) = delete;

  // Takes a watch, a waiting scan, or the cancellation of one.
  void serve(const Requester& requester, const ClientRequest& request);
  void read(WatchRead read);

 private:
  void record_feature();

  const Clock& clock_;
  Life& life_;
  ClusterMember& member_;
  Doors& doors_;
  const Route route_;
  Time record_not_before_{};  // Time::max() while a recording is under way
  // The callback of a read may outlive this object.
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace ringkv
