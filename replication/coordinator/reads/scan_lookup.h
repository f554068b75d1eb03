// Names a read that a scan makes for one of its keys, so that the answer finds its scan and its key.
#pragma once

#include <cstddef>

#include "base/requests/requester.h"
#include "replication/protocol/messages.h"

namespace ringkv {

struct ScanLookup {
  RequestNumber scan = 0;
  size_t position = 0;  // of the key, among those that the scan has asked for at once
};

// A door decides what the two numbers of its requesters mean. The data plane has no connections, so the first
// number is free for the position.
inline Requester requester_of(const ScanLookup& lookup) {
  return {.connection = lookup.position, .request = lookup.scan, .door = kDataPlaneDoor};
}

inline ScanLookup lookup_of(const Requester& requester) {
  return {.scan = requester.request, .position = static_cast<size_t>(requester.connection)};
}

}  // namespace ringkv
