// What a ring can tell of the buckets that it no longer has.
#pragma once

#include <algorithm>
#include <string_view>

#include "base/ring/ring_description.h"

namespace ringkv {

// The ring forgets a name only when its list of dropped ones is full. From then on, that list and the buckets
// that were created after a drop together never have fewer entries than a full list.
inline bool may_have_been_dropped(const RingDescription& ring, std::string_view name) {
  const auto made_later =
      std::count_if(ring.buckets.begin(), ring.buckets.end(),
                    [](const BucketDescription& bucket) { return bucket.generation != 0; });
  return ring.dropped_names.size() + static_cast<size_t>(made_later) >= kDroppedNamesMax ||
         std::ranges::contains(ring.dropped_names, name);
}

}  // namespace ringkv
