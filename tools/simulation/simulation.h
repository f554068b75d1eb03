// One run: a ring of nodes, clients and faults from one seed, and whether all promises were kept.
#pragma once

#include <cstdint>
#include <optional>
#include <ostream>
#include <string>
#include <vector>

#include "ringkv/simulation.h"
#include "tools/simulation/history/history.h"
#include "tools/simulation/nemesis/tls_operator.h"
#include "tools/simulation/workload/race_mix.h"
#include "tools/simulation/world/faults.h"
#include "tools/simulation/world/number_ranges.h"
#include "tools/simulation/world/sightings.h"
#include "tools/simulation/world/strikes.h"

namespace ringkv::simulation {

// What happens once faults have stopped. Safety: all is healed, and everything must converge. Liveness: a
// part that suffices is, the rest stays broken for good, and what the rules demand must go on.
enum class Mode : uint8_t { kSafety, kLiveness };

struct SimulationSettings {
  uint64_t seed = 1;
  Mode mode = Mode::kSafety;
  uint32_t nodes = 5;  // of one ring, in three racks
  Duration duration = std::chrono::minutes(10);
  double operations_per_second = 12;
  Faults faults;                  // that may happen; the seed draws from them
  std::ostream* trace = nullptr;  // nothing: no text
  // Of the strikes and the operations that the seed draws only these; nothing: all.
  std::optional<Names> only_faults;
  std::optional<Numbers> only_operations;
  MakeWorkload make_workload;  // beside the simulator's own; nothing: none
  TlsUse tls = TlsUse::kOff;
  bool updates = false;     // Clients also update counters, hashes and sets.
  bool ageing = false;      // Many restarts take turns with calm times (ageing.h). Clients also update.
  bool long_links = false;  // The machines form groups that are far apart (long_links.h).
  bool ordered = false;     // Clients also use an ordered bucket, read ranges and watch keys.
  bool mirrors = false;     // They also mirror its groups. It needs `ordered`.
  bool consistent = false;  // Clients also use a consistent bucket (consistent/register_run.h).
  bool atomic = false;      // They also write atomically (consistent/atomic_shop.h). It needs `consistent`.
  bool backups = false;     // They also back up moments (consistent/backups/). It needs `atomic`.
  bool sites =
      false;  // The layout then decides the number of nodes (sites/site_layout.h). Clients also update.
  std::string layout = {};            // the copies in each site; if it is empty, the seed chooses
  bool indexes = false;               // Clients also scan indexes (indexes/index_run.h).
  bool restores = false;              // They also restore keys by runs (workload/restorer.h).
  std::optional<RaceMix> races = {};  // Calls also race on single keys, and nothing fails (races.h).
};

struct SimulationResult {
  uint64_t hash = 0;
  std::optional<Violation> violation;

  // How much was tried; a run in which nothing happens proves nothing.
  Duration simulated{};  // founding and the end included
  uint64_t operations = 0;
  uint64_t ok = 0;
  uint64_t unknown = 0;
  uint64_t updates = 0;  // They are not among the operations.
  uint64_t updates_acknowledged = 0;
  uint64_t raced_calls = 0;  // They are not among the operations either.
  uint64_t lives = 0;
  uint64_t rings = 0;  // epochs that were seen
  uint64_t power_cuts = 0;
  uint64_t events = 0;
  SightingCounts sightings;

  // What it consisted of. Operations have their text where they were chosen.
  std::vector<Happening> strikes;
  std::vector<Happening> operations_asked;
};

SimulationResult simulate(const SimulationSettings& settings);

}  // namespace ringkv::simulation
