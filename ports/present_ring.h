// The node's ring, for the ports whose answers depend on the kind of a bucket.
#pragma once

#include <functional>
#include <string_view>

#include "base/ring/ring_description.h"

namespace ringkv {

// Returns nullptr while the store is closed.
using PresentRing = std::function<const RingDescription*()>;

inline const RingDescription* no_present_ring() { return nullptr; }

// Returns true if the bucket is known and is not consistent. An unknown bucket gives false, because another
// member may have just created it.
inline bool is_known_to_refuse_conditions(const PresentRing& present_ring, std::string_view name) {
  const RingDescription* ring = present_ring();
  const BucketDescription* bucket = ring == nullptr ? nullptr : ring->find_bucket(name);
  return bucket != nullptr && !bucket->is_consistent();
}

}  // namespace ringkv
