// The stages into which a request's time at the nodes is split.
#pragma once

#include "base/ids.h"
#include "base/time.h"

namespace ringkv {

struct RequestTiming {
  Duration queue{};        // until the node admitted it
  Duration forward{};      // on its way to the owner and back
  Duration read{};         // until the replicas had answered a read; for a write, until its stamp
  Duration write{};        // from the stamp to the last needed acknowledgement
  NodeId last_owner = {};  // the last one to answer, or one that the request still awaited when it failed
};

}  // namespace ringkv
