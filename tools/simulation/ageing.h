// A run with many restarts (--ageing). Boots are retired only when all members have been well for a while. So
// storms, in which nodes restart and all other faults strike, take turns with calm times. A calm time ends at
// a step of the retirement that the seed chooses, so that the next storm hits the cluster there.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/environment/random.h"
#include "tools/simulation/simulated_ring.h"

namespace ringkv::simulation {

class Ageing {
 public:
  Ageing(SimulatedRing& ring, uint64_t seed);

  void run(Duration duration);
  // Call at the end, when all faults are healed. The floors of all members must become short.
  void demand_short_floors();

 private:
  // Of the list, over all members that serve.
  struct Batches {
    uint64_t listed = 0;
    uint64_t closed_by_one = 0;
    uint64_t closed_by_all = 0;
  };

  void storm();
  void restart(SimulatedNode& node);
  void calm(Time end);
  Batches batches() const;
  std::vector<const Life*> members() const;
  std::optional<Violation> long_floor() const;

  SimulatedRing& ring_;
  SeededRandom random_;
};

}  // namespace ringkv::simulation
