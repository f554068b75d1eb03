// A data directory that is copied at some time of a run, and at its end started on another machine, while the
// original serves: the copy must be refused, and the original not be disturbed (I10).
//
// Only in peace: whoever can't reach the original takes the copy for its next life (gossip/README.md).
#pragma once

#include <memory>
#include <optional>

#include "tools/simulation/machines/simulated_node.h"

namespace ringkv::simulation {

class Twin {
 public:
  // `original` is borrowed, and copied once it serves after `pause`. `settings`: of the other machine.
  Twin(World& world, SimulatedNetwork& network, SimulatedNode::Settings settings,
       const SimulatedNode& original, Duration pause);

  // False: there is no copy, or nobody who could know better.
  bool start();
  // Often from then on; `at_last`: it has had its time.
  std::optional<Violation> verdict(bool at_last) const;
  bool running() const { return machine_.running(); }

 private:
  void copy_after(Duration pause);

  World& world_;
  const SimulatedNode& original_;
  SimulatedNode machine_;
  std::optional<SimulatedNode::DiskCopy> copy_;
  RingDescription copied_ring_;
};

}  // namespace ringkv::simulation
