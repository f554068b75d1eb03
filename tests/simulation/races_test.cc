// A few short runs with --races. The tests `simulation_race_seeds` and its like run many more.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>

#include "tools/simulation/simulation.h"

namespace ringkv::simulation {
namespace {

// The seeds use three nodes and five in turn.
void expect_races_in_order(RaceMix mix, uint64_t first_seed) {
  for (uint64_t seed = first_seed; seed < first_seed + 4; ++seed) {
    const SimulationResult result = simulate({.seed = seed,
                                              .nodes = seed % 2 == 1 ? 3U : 5U,
                                              .duration = std::chrono::seconds(8),
                                              .faults = *faults_from("all"),
                                              .races = mix});

    if (result.violation)
      FAIL() << "seed " << seed << " breaks " << result.violation->invariant << ": "
             << result.violation->what;
    EXPECT_GT(result.raced_calls, 1000U) << "seed " << seed;
  }
}

TEST(Races, EndAsSomeOrderOfTheCallsWould) { expect_races_in_order(RaceMix::kAll, 1); }

TEST(Races, KeepTheirOrderThroughPlannedEvents) { expect_races_in_order(RaceMix::kUpdates, 21); }

// These seeds catch the planted fault give-permit-early.
TEST(Races, WithABucketsFirstUpdateEndAsSomeOrderWould) { expect_races_in_order(RaceMix::kFirstUpdates, 11); }

}  // namespace
}  // namespace ringkv::simulation
