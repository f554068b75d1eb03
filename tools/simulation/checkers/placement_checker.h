// Checks I8 for both lists of every partition. Each site has as many distinct owners as it has copies, or all
// its members with partitions. They are spread evenly over its racks. No two share a host, unless the site
// has too few.
#pragma once

#include <optional>
#include <string>

#include "replication/ring/ring.h"

namespace ringkv::simulation {

// Describes the first list that breaks a rule.
std::optional<std::string> fault_of_placement(const Ring& ring);

}  // namespace ringkv::simulation
