// Records in the ring that a feature is in use (base/ring/features.h). These functions are pure.
#pragma once

#include <functional>
#include <string>

#include "base/ring/features.h"
#include "replication/topology/ring_edits.h"

namespace ringkv {

// Returns what the member has listed in its latest greeting, or nullptr if it hasn't greeted.
using FeaturesOf = std::function<const Features*(const Member&)>;

// The edit fails with FORBIDDEN if a member lacks the feature. It fails with UNAVAILABLE if a member has not
// reported its features, or if a drafted plan would add one. Nodes that wait to join are dropped from the
// ring, so that they are checked when they ask again.
RingEdit with_feature(std::string feature, FeaturesOf features_of);

// The next two functions are for a feature that the cluster begins to use by itself. The new epoch would make
// the commit of a drafted plan fail, so they also refuse while the ring has a plan or is changing.
Status check_unasked_feature(const RingDescription& ring, const std::string& feature,
                             const FeaturesOf& features_of);
RingEdit with_unasked_feature(std::string feature, FeaturesOf features_of);

}  // namespace ringkv
