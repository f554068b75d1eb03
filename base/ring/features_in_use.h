// Says which features a ring must list (base/ring/features.h).
#pragma once

#include "base/ring/ring_description.h"

namespace ringkv {

// Adds the standard features, and those that the ring's buckets, sites and keys need. Every member has these,
// so nobody is asked. Each ring that is founded or proposed passes through this function.
RingDescription with_features_in_use(RingDescription ring);

}  // namespace ringkv
