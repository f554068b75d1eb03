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
  std::vector<NodeId> full =
      {};                // owners of the present ring that had no room or could not propose, the last one now
  Status why_full = {};  // as that owner said; OK if the put has returned for another reason
  bool is_for_typed_value = false;
};

}  // namespace ringkv
