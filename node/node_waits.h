// Connects the watches of the data plane to the rest of the node. It passes their reads through the node's
// ordinary routing.
//
// All calls happen on the loop thread.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "node/data_plane/life.h"
#include "ports/doors.h"

namespace ringkv {

class NodeWaits {
 public:
  using Route = std::function<void(const Requester&, ClientRequest&&)>;

  NodeWaits(const Clock& clock, Life& life, Doors& doors, Route route)
      : clock_(clock), life_(life), doors_(doors), route_(std::move(route)) {}
  ~NodeWaits() { *alive_ = false; }
  NodeWaits(const NodeWaits&) = delete;
  NodeWaits& operator=(const NodeWaits&) = delete;

  // Takes a watch, a waiting scan, or the cancellation of one.
  void serve(const Requester& requester, const ClientRequest& request);
  void read(WatchRead read);

 private:
  const Clock& clock_;
  Life& life_;
  Doors& doors_;
  const Route route_;
  // The callback of a read may outlive this object.
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace ringkv
