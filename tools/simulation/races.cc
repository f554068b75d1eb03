#include "tools/simulation/races.h"

#include <algorithm>
#include <chrono>
#include <iterator>

#include "tools/simulation/checkers/order_checker.h"
#include "tools/simulation/planned_events.h"

namespace ringkv::simulation {
namespace {

constexpr Duration kSpeedsLast = std::chrono::milliseconds(30);
constexpr Duration kLinkDelaysMax[] = {std::chrono::milliseconds(2), std::chrono::milliseconds(15)};
constexpr Duration kDiskDelayMax = std::chrono::milliseconds(5);
constexpr Duration kRestBeforeRacesMax = std::chrono::seconds(180);
constexpr Duration kLookAtRest = std::chrono::milliseconds(100);
// The last event ends, and the last keys get their remaining calls within this time, even if some time out.
constexpr Duration kRacesEndWithin = std::chrono::seconds(90);

// One in so many links and disks is slow at a time. Without `random`, none is.
void draw_speeds(SimulatedRing& ring, Random* random, Duration link_delay_max, uint64_t slow_one_in = 3) {
  const auto delay_up_to = [=](Duration longest) {
    const bool is_slow = random != nullptr && random->one_in(slow_one_in);
    return Duration(is_slow ? random->below(static_cast<uint64_t>(longest.count())) : 0);
  };
  for (const auto& node : ring.nodes()) {
    if (!node->running()) continue;
    node->delay_disk(Lane::kCommit, delay_up_to(kDiskDelayMax));
    node->delay_disk(Lane::kRead, delay_up_to(kDiskDelayMax));
    for (const auto& other : ring.nodes())
      ring.network().delay({node->name(), other->name()}, delay_up_to(link_delay_max));
  }
}

}  // namespace

Faults harmless_faults(const Faults& faults) {
  return {.reordered = faults.reordered, .cache_miss = faults.cache_miss};
}

void run_races(SimulatedRing& ring, Duration duration, uint64_t seed, bool has_events) {
  const Time give_up_at = ring.now() + kRestBeforeRacesMax;
  while (!is_cluster_at_rest(ring) && ring.now() < give_up_at && !ring.violation()) ring.pass(kLookAtRest);
  if (!is_cluster_at_rest(ring)) return ring.note(Violation{"L5", "the new cluster doesn't come to rest"});

  SeededRandom random(hash_bytes(seed, "speeds"));
  const Duration link_delay_max = kLinkDelaysMax[random.below(std::size(kLinkDelaysMax))];
  RaceLoad& load = *ring.race_load();
  load.start();
  PlannedEvents events(ring, seed);
  const Time stop_at = ring.now() + duration;
  while (!load.has_stopped() && ring.now() < stop_at + kRacesEndWithin && !ring.violation()) {
    if (has_events) events.advance(/*may_begin=*/ring.now() < stop_at);
    if (ring.now() >= stop_at && events.is_between_events()) load.stop();
    if (events.is_between_events()) {
      draw_speeds(ring, &random, link_delay_max);
    } else {
      // The views then differ for longer, and more writes are under way.
      draw_speeds(ring, &random, std::ranges::max(kLinkDelaysMax), 1);
    }
    ring.pass(kSpeedsLast);
    ring.note(load.violation());
    if (events.is_between_events() && !is_cluster_at_rest(ring))
      ring.note(Violation{"L7", "a node is missed or changes its role without a fault"});
  }
  if (!load.has_stopped()) ring.note(Violation{std::string(kOrderInvariant), "the racing calls don't end"});
  draw_speeds(ring, nullptr, link_delay_max);
}

}  // namespace ringkv::simulation
