#include "tools/simulation/long_links.h"

#include "base/environment/random.h"

namespace ringkv::simulation {

LongLinks::LongLinks(SimulatedNetwork& network, uint64_t seed) : network_(network) {
  constexpr uint64_t kShortestMs = 150;
  constexpr uint64_t kLongestMs = 300;
  SeededRandom random(seed);
  if (random.one_in(2)) groups_ = 2;
  for (Duration& round_trip : round_trips_)
    round_trip = std::chrono::milliseconds(kShortestMs + random.below(kLongestMs - kShortestMs + 1));
}

void LongLinks::add(const std::string& machine, size_t place) {
  const size_t group = place % kGroupsMax % groups_;
  for (const auto& [other, other_group] : group_of_) {
    if (other_group != group) network_.set_round_trip(machine, other, round_trips_[group + other_group - 1]);
  }
  group_of_[machine] = group;
}

}  // namespace ringkv::simulation
