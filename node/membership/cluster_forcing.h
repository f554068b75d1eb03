// Forces a ring at an operator's request. replication/topology/ring_force.h has the rules.
//
// All calls happen on the loop thread.
#pragma once

#include <functional>

#include "base/environment/log.h"
#include "base/requests/admin_requests.h"
#include "base/ring/ring_description.h"
#include "base/time.h"
#include "node/data_plane/environment.h"

namespace ringkv {

class ClusterMember;

// Calls `done` once. On success the ring has been chosen by the voters or, without a majority, is on disk
// here.
void force_ring(ClusterMember& member, Environment& environment, const ClientForceRing& request,
                Time deadline, const std::function<void(Result<ForceReport>)>& done);

// Warns if `next` was forced. This node's operator may not have heard of it in any other way.
void log_lineage(Log& log, const RingDescription& present, const RingDescription& next);

}  // namespace ringkv
