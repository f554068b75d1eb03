// The return address of a request.
#pragma once

#include <cstdint>

#include "base/environment/listeners.h"
#include "base/ids.h"
#include "base/time.h"

namespace ringkv {

// A node notes this when a client's request arrives, to count it with its answer
// (ports/request_counts.h).
struct RequestTicket {
  uint8_t series = 0;  // zero: the request is not counted
  Time arrived_at{};
  uint64_t admission = 0;  // its number at the AdmissionGate, or zero
};

// A core of the data plane names this door in the requests that it makes itself.
inline constexpr ListenerId kDataPlaneDoor{255};

// Who waits for an answer: a connection and its number of the request, or a node that has forwarded it.
struct Requester {
  uint64_t connection = 0;
  uint64_t request = 0;
  NodeId forwarded_by;            // zero: it came through a door of this node
  ListenerId door = kNoListener;  // which one; kNoListener: a callback waits for the answer
  RequestTicket ticket = {};
};

}  // namespace ringkv
