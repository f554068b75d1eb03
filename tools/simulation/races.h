// A run with --races. Nodes restart, leave and join as planned, and nothing fails. So each call must succeed,
// and the calls of each key must act as in some order (I22).
//
// Links and disks keep changing their speed, so that calls overtake each other. Their delays stay far below
// the times after which a node is suspected, counts as unfit, or is replaced by a hint.
#pragma once

#include "tools/simulation/simulated_ring.h"

namespace ringkv::simulation {

// Returns those of the faults that only delay messages and work, and only briefly.
Faults harmless_faults(const Faults& faults);

// Waits until the founded cluster is at rest, and then runs the ring's RaceLoad for this long.
void run_races(SimulatedRing& ring, Duration duration, uint64_t seed, bool has_events);

}  // namespace ringkv::simulation
