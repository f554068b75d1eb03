// Restarts nodes, lets them leave and lets them join again during a run with --races. It makes one event at a
// time, as an operator does. The racing clients stop asking a node before it goes.
#pragma once

#include <cstddef>
#include <cstdint>

#include "tools/simulation/simulated_ring.h"

namespace ringkv::simulation {

// True if all nodes serve and reach each other, and the ring doesn't change.
bool is_cluster_at_rest(const SimulatedRing& ring);

class PlannedEvents {
 public:
  PlannedEvents(SimulatedRing& ring, uint64_t seed);

  // Call this often. It takes the next step that is due. A new event begins only with `may_begin`.
  void advance(bool may_begin);
  bool is_between_events() const { return step_ == Step::kResting; }

 private:
  enum class Step : uint8_t { kResting, kDraining, kStopping, kLeaving, kReturning };

  void plan_next_event();
  bool can_be_spared(const SimulatedNode& node) const;
  bool may_leave() const;
  void leave(SimulatedNode& node);

  SimulatedRing& ring_;
  SeededRandom random_;
  Step step_ = Step::kResting;
  size_t node_ = 0;
  Time next_step_at_{};
};

}  // namespace ringkv::simulation
