// Spreads the machines of a run over two or three groups that stay far apart, as data centres are.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "base/time.h"
#include "tools/simulation/machines/simulated_network.h"

namespace ringkv::simulation {

class LongLinks {
 public:
  // The seed decides the number of groups, and a round trip of 150 to 300 ms for each pair of them.
  LongLinks(SimulatedNetwork& network, uint64_t seed);

  // Machines with the same `place` modulo three are in one group. So the nodes of a rack stay together.
  void add(const std::string& machine, size_t place);

 private:
  static constexpr size_t kGroupsMax = 3;

  SimulatedNetwork& network_;
  size_t groups_ = kGroupsMax;
  std::array<Duration, kGroupsMax> round_trips_{};  // between the groups a and b, at a + b - 1
  std::map<std::string, size_t> group_of_;
};

}  // namespace ringkv::simulation
