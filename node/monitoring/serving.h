// Decides whether a node that is ready can also serve its clients.
#pragma once

#include <string>

#include "replication/protocol/ring_view.h"

namespace ringkv {

// Returns an empty text unless this node reaches too few members for any quorum.
std::string why_cut_off(const RingView& view);
// Returns an error if the cluster has local buckets, and this node's site refuses them while it joins or
// leaves.
Status check_serves_local_buckets(const RingView& view);

}  // namespace ringkv
