// The part of the operator that keeps the cluster secret. It rotates the CA in the manual's steps: append,
// rotate, finish and prune. Each new file reaches the machines one by one, and the next step doesn't wait for
// that.
#pragma once

#include <cstdint>

#include "tools/simulation/machines/simulated_keyring.h"
#include "tools/simulation/machines/simulated_node.h"
#include "tools/simulation/nemesis/core.h"

namespace ringkv::simulation {

class SecretOperator {
 public:
  SecretOperator(World& world, uint64_t seed) : world_(world), random_(seed), folder_(random_.next()) {}

  const SimulatedSecretFolder& folder() const { return folder_; }
  // Gives the present file to some of the machines that lack it.
  void hand_out(const Machines& nodes);
  // Takes the next step of a rotation, by the ring that `at` holds. Returns true when the rotation is over.
  bool rotate(SimulatedNode& at);

 private:
  World& world_;
  SeededRandom random_;
  SimulatedSecretFolder folder_;
};

}  // namespace ringkv::simulation
