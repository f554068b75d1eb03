// The end of a run in liveness mode: a core is healed, the rest stays broken for good, and the core must go
// on.
#pragma once

#include <vector>

#include "tools/simulation/checkers/core_checker.h"
#include "tools/simulation/nemesis/core.h"
#include "tools/simulation/simulated_ring.h"

namespace ringkv::simulation {

class CoreProgress {
 public:
  explicit CoreProgress(SimulatedRing& ring) : ring_(ring) {}

  // Heals a core, if too much isn't lost for one, and notes what it can't do.
  void demand();

 private:
  void demand_of(const Machines& core);
  bool ask_and_judge(const Machines& core, bool is_last);        // false: not judged
  std::vector<uint32_t> numbers_of(const Machines& core) const;  // of those that are members
  void settle_in(const Machines& core);
  std::vector<CoreMember> members_of(const Machines& core) const;

  SimulatedRing& ring_;
};

}  // namespace ringkv::simulation
