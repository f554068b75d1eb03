// A put that has certainly not been stamped where it was first routed, and that the coordinator routes again.
#pragma once

#include <vector>

#include "base/requests/data_requests.h"
#include "base/requests/requester.h"
#include "base/time.h"
#include "ringkv/status.h"

namespace ringkv {

struct ReturnedPut {
  std::vector<Requester> requesters;
  ClientPut put;
  Time deadline;
  // The owners in the current ring that had no room or could not propose. The last one has just refused.
  std::vector<NodeId> full = {};
  Status why_full = {};  // the last owner's error; OK if the put has returned for another reason
  bool is_for_typed_value = false;
};

}  // namespace ringkv
