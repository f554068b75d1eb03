// How things stand, for people: the last lines of a trace, where the search for what didn't end begins.
#pragma once

#include <string>

#include "replication/ring/ring.h"
#include "tools/simulation/machines/simulated_node.h"

namespace ringkv::simulation {

std::string state_text(const Ring& ring);
std::string state_text(const SimulatedNode& node);

}  // namespace ringkv::simulation
