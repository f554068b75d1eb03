// Tells the log when a member stops answering, and when it answers again: once each. A member that stands
// still, or is cut off, loses no connection, so nothing else would. Loop thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "base/environment/log.h"
#include "base/ring/ring_description.h"
#include "gossip/failure_detector.h"

namespace ringkv {

// As logs call it: "n2 (node 3db1b2c423991f01)"; without the name where the ring doesn't know it.
std::string log_name(const RingDescription& ring, NodeId node);

class HealthLog {
 public:
  explicit HealthLog(Log& log) : log_(log) {}

  // `is_linked`: no connection to it has failed; of one that has the links tell.
  void look(const RingDescription& ring, NodeId node, const FailureDetector& detector, bool is_linked);
  void forget(NodeId node) { told_.erase(node); }

 private:
  enum class Trouble : uint8_t { kNone, kDown, kUnheard };

  Log& log_;
  std::map<NodeId, Trouble> told_;
};

}  // namespace ringkv
