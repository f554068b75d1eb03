// A ring with the default settings of kvnode, to which nobody sends requests.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/text.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {

class IdleRing : public SmallRing {
 public:
  // Averages over all nodes.
  struct Cost {
    double ticks_per_second = 0;
    double bytes_per_second = 0;  // sent
    double connections = 0;
  };

  explicit IdleRing(uint32_t members)
      : SmallRing(members, nullptr,
                  [this](SimulatedNode::Settings& settings) {
                    settings.rack = cat("r", settings.seed % kRacks);
                    settings.partitions = kPartitions;
                    settings.round_interval = std::chrono::seconds(10);
                    settings.others = [this] { return std::vector<Address>{node(1).peer_address()}; };
                  }),
        members_(members) {
    found();
    pass(kSettlesWithin);
  }

  Cost measure(std::chrono::seconds time) {
    const Totals before = totals();
    pass(time);
    const Totals after = totals();
    const double node_seconds = static_cast<double>(time.count()) * members_;
    return {.ticks_per_second = static_cast<double>(after.ticks - before.ticks) / node_seconds,
            .bytes_per_second = static_cast<double>(after.bytes - before.bytes) / node_seconds,
            .connections = static_cast<double>(after.connections) / members_};
  }

  size_t ring_bytes() { return node(1).life()->ring().encoded().size(); }

 private:
  static constexpr uint32_t kRacks = 5;
  static constexpr uint32_t kPartitions = 4096;
  static constexpr Duration kSettlesWithin = std::chrono::seconds(25);

  struct Totals {
    uint64_t ticks = 0;
    uint64_t bytes = 0;
    uint64_t connections = 0;
  };

  Totals totals() {
    Totals sum;
    for (uint32_t number = 1; number <= members_; ++number) {
      sum.ticks += node(number).ticks();
      sum.bytes += node(number).host().bytes_sent();
      sum.connections += node(number).host().connections();
    }
    return sum;
  }

  const uint32_t members_;
};

}  // namespace ringkv::simulation
