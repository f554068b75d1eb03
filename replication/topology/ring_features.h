// Records in the ring a feature that the previous release lacks (base/ring/features.h). The edit is pure.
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

}  // namespace ringkv
