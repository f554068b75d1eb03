#include "gossip/round_trips.h"

#include <algorithm>

#include "base/plants.h"
#include "base/statistics/round_trip.h"

namespace ringkv {

void RoundTrips::add(NodeId node, Duration took) {
  Probes& probes = probes_[node];
  probes.took[probes.count++ % kProbes] = took;
  if (planted(Plant::kMeasureNoRoundTrips)) return;
  if (probes.count < kProbesMin) return;
  const Duration round_trip = rounded_round_trip(measured(node).value_or(took));
  if (round_trip == Duration::zero()) {
    far_.erase(node);
  } else {
    far_[node] = round_trip;
  }
}

std::optional<Duration> RoundTrips::measured(NodeId node) const {
  const auto found = probes_.find(node);
  if (found == probes_.end()) return std::nullopt;
  const Probes& probes = found->second;
  const auto known = static_cast<std::ptrdiff_t>(std::min<uint64_t>(probes.count, kProbes));
  return *std::min_element(probes.took.begin(), probes.took.begin() + known);
}

void RoundTrips::keep(std::vector<NodeId> members) {
  std::sort(members.begin(), members.end());
  const auto is_gone = [&members](const auto& entry) {
    return !std::binary_search(members.begin(), members.end(), entry.first);
  };
  std::erase_if(probes_, is_gone);
  std::erase_if(far_, is_gone);
}

Duration RoundTrips::of(NodeId node) const {
  const auto far = far_.find(node);
  return far == far_.end() ? Duration::zero() : far->second;
}

bool RoundTrips::is_measured(NodeId node) const {
  const auto probes = probes_.find(node);
  return probes != probes_.end() && probes->second.count >= kProbesMin;
}

}  // namespace ringkv
