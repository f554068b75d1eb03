// The round trips to the other members. A member's round trip is the fastest of its last 16 probes, because
// the slower ones have waited for a busy process or behind other messages.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "base/ids.h"
#include "base/time.h"

namespace ringkv {

class RoundTrips {
 public:
  static constexpr size_t kProbes = 16;
  // A member counts as near until it has answered so many. The first probes may wait for a connection.
  static constexpr size_t kProbesMin = 3;

  void add(NodeId node, Duration took);
  // Forgets all other nodes.
  void keep(std::vector<NodeId> members);

  // Returns zero if the member is near. See base/statistics/round_trip.h.
  Duration of(NodeId node) const;
  bool is_measured(NodeId node) const;
  // Returns the round trip as it was measured, for reports. It is empty before the first answer.
  std::optional<Duration> measured(NodeId node) const;
  const std::map<NodeId, Duration>& far() const { return far_; }

 private:
  struct Probes {
    std::array<Duration, kProbes> took{};
    uint64_t count = 0;
  };

  std::map<NodeId, Probes> probes_;
  std::map<NodeId, Duration> far_;
};

}  // namespace ringkv
