// Decides whether a node that is ready can also serve its clients.
#pragma once

#include <string>

#include "replication/protocol/ring_view.h"

namespace ringkv {

// Returns an empty text unless this node's clients should leave it. That is so if it reaches a quorum of no
// partition. It is also so if it reaches one of less than a tenth, and the members out of its reach have more
// between them. The bound is low because those members may be dead. While any member is out of reach, a call
// looks at every partition.
std::string why_cut_off(const RingView& view);
// Returns an error if the cluster has local buckets, and this node's site refuses them while it joins or
// leaves.
Status check_serves_local_buckets(const RingView& view);

}  // namespace ringkv
