// A few runs; many more are the test `simulation_seeds`.
#include "tools/simulation/simulation.h"

#include <gtest/gtest.h>

#include "tests/long_run.h"
#include "tools/simulation/simulated_ring.h"

namespace ringkv::simulation {
namespace {

using std::chrono::seconds;

void expect_kept(uint64_t seed, const SimulationResult& result) {
  EXPECT_FALSE(result.violation.has_value())
      << "seed " << seed << ": " << result.violation->invariant << ": " << result.violation->what;
}

TEST(Simulation, SmallRingsKeepEveryPromiseUnderAllFaults) {
  for (uint64_t seed = 1; seed <= seeds_to_run(16); ++seed) {
    expect_kept(seed, simulate({.seed = seed,
                                .nodes = 1 + static_cast<uint32_t>(seed % 4),
                                .duration = seconds(30),
                                .faults = *faults_from("all")}));
  }
}

// The share of successes varies widely between seeds, so even the shortest run needs this many.
TEST(Simulation, ARingOfFiveKeepsEveryPromise) {
  constexpr uint64_t kSeeds = 16;
  SimulationResult sum;
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const SimulationResult result =
        simulate({.seed = seed, .nodes = 5, .duration = seconds(200), .faults = *faults_from("all")});
    expect_kept(seed, result);
    sum.operations += result.operations;
    sum.ok += result.ok;
    sum.lives += result.lives;
  }
  EXPECT_GT(sum.operations, kSeeds * 2000);
  EXPECT_GT(sum.ok, sum.operations / 2);
  EXPECT_GT(sum.lives, kSeeds * 10);
}

TEST(Simulation, ACoreOfARingOfFiveGoesOn) {
  SimulationResult sum;
  for (uint64_t seed = 1; seed <= seeds_to_run(8); ++seed) {
    const SimulationResult result = simulate({.seed = seed,
                                              .mode = Mode::kLiveness,
                                              .nodes = 5,
                                              .duration = seconds(100),
                                              .faults = *faults_from("all")});
    expect_kept(seed, result);
    for (const auto& [what, times] : result.sightings) sum.sightings[what] += times;
  }
  EXPECT_GT(sum.sightings.find(sighting::kCoreServesKey)->second, seeds_to_run(8) * 5);
}

// Only a run without faults bounds the time in which a wait hears of a put.
TEST(Simulation, RangesAndWatchesKeepTheirPromisesWithoutFaults) {
  const SimulationResult result =
      simulate({.seed = 1, .nodes = 5, .duration = seconds(120), .ordered = true});
  expect_kept(1, result);
  for (const std::string_view met :
       {sighting::kRangeContinued, sighting::kRangeContextUsed, sighting::kWatchWoken, sighting::kRangeWoken})
    EXPECT_GT(result.sightings.find(met)->second, 0U) << met;
}

bool loses_majority(const SiteLayout& layout) {
  uint32_t fated = 0;
  for (uint32_t i = 0; i < layout.first_members; ++i)
    fated += layout.machines[i].site.name == layout.fated_site ? 1 : 0;
  return layout.fate == SiteLayout::Fate::kDies && 2 * fated >= layout.first_members;
}

TEST(Simulation, CreatesTheConsistentBucketAlthoughAMemberIsGoneForGood) {
  size_t gone_members = 0;
  for (uint64_t seed = 1; seed <= 4; ++seed) {
    SimulationSettings settings{.seed = seed, .consistent = true};
    settings.faults.gone = std::chrono::milliseconds(1);
    SimulatedRing ring(settings);
    ring.found();

    ring.nemesis().strike_members();
    ring.pass(std::chrono::milliseconds(5));
    for (const auto& node : ring.nodes()) {
      if (node->running()) node->kill();
    }
    ring.pass(seconds(40));

    EXPECT_TRUE(ring.workload().ready()) << "seed " << seed;
    gone_members += ring.gone().size();
  }
  EXPECT_GT(gone_members, 0U);
}

TEST(Simulation, ForcesTheRingAgainIfACrashHasLostIt) {
  SimulationSettings settings{.seed = 1, .sites = true};
  settings.layout = "3+3";
  settings.faults = *faults_from("members,gone");
  while (!loses_majority(SimulatedRing(settings).sites()->layout())) ++settings.seed;
  SimulatedRing ring(settings);
  const auto comes_true = [&ring](const auto& condition, Duration step = std::chrono::milliseconds(50)) {
    for (const Time end = ring.now() + seconds(100); ring.now() < end && !condition();) ring.pass(step);
    return condition();
  };
  ring.found();
  ring.sites()->begin(ring.strikes(), seconds(1));
  const SiteOperator& site_operator = ring.sites()->site_operator();
  ASSERT_TRUE(comes_true([&] { return site_operator.is_removing_site(); }));

  ASSERT_TRUE(comes_true([&] { return ring.newest_ring()->description().lineage != 1; },
                         std::chrono::microseconds(20)));
  for (const auto& node : ring.nodes()) {
    if (node->running()) node->cut_power();
  }
  ASSERT_TRUE(comes_true([&] { return ring.newest_ring() != nullptr; }));
  ASSERT_EQ(ring.newest_ring()->description().lineage, 1U);

  EXPECT_TRUE(comes_true([&] { return !site_operator.is_removing_site(); }));
}

// long_links/bursts_test.cc shows why such nodes can't answer all the last reads.
TEST(Simulation, GivesNoNodeTinyBoundsIfTheLinksAreLong) {
  for (const uint64_t seed : {7700109, 7700130}) {
    expect_kept(seed, simulate({.seed = seed,
                                .duration = seconds(6),
                                .faults = *faults_from("overload"),
                                .long_links = true,
                                .ordered = true,
                                .consistent = true}));
  }
}

// The last gets of the typed keys follow each other, and each takes at least one round trip.
TEST(Simulation, WaitsForTheLastReadsOverLongLinks) {
  expect_kept(6, simulate({.seed = 6, .duration = seconds(240), .updates = true, .long_links = true}));
}

TEST(Simulation, WithoutFaultsNearlyEverythingSucceeds) {
  const SimulationResult result = simulate({.seed = 1, .nodes = 5, .duration = seconds(60)});
  expect_kept(1, result);
  EXPECT_GT(result.operations, 800U);
  EXPECT_EQ(result.lives, 5U);
  // Some deadlines are shorter than the way to a node and back.
  EXPECT_GT(result.ok, result.operations * 98 / 100);
}

}  // namespace
}  // namespace ringkv::simulation
