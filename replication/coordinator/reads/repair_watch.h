// Tracks read repairs until their outcome is known, also after their get has been answered, and counts those
// that fail. A repair has failed if its owner refuses it, or hasn't acknowledged it by the get's deadline.
#pragma once

#include <cstddef>
#include <unordered_map>
#include <vector>

#include "replication/coordinator/request_statistics.h"
#include "replication/protocol/messages.h"

namespace ringkv {

class RepairWatch {
 public:
  // The repairs of at most this many gets are tracked. Further repairs are still sent.
  static constexpr size_t kGetsMax = 8'192;

  explicit RepairWatch(RequestStatistics& statistics) : statistics_(statistics) {}

  void on_sent(NodeId owner, const ReplicaPut& repair);
  void on_ack(const ReplicaPutAck& ack);
  void expire(RequestNumber request, Time now);

  bool contains(RequestNumber request) const { return gets_.contains(request); }

 private:
  struct Repairs {
    Time deadline;
    std::vector<NodeId> awaited;
  };

  RequestStatistics& statistics_;
  std::unordered_map<RequestNumber, Repairs> gets_;
};

}  // namespace ringkv
