// What time the nodes took it to be, throughout a run. A value may expire as soon as the fastest node has
// passed its expiry, and must be gone for a call during which all nodes are past it.
#pragma once

#include <cstdint>
#include <vector>

#include "tools/simulation/history/history.h"

namespace ringkv::simulation {

class ClockReadings {
 public:
  // The clocks may have moved on by this much between two readings.
  static constexpr uint64_t kPrecisionMs = 30;

  // Of all nodes that run, in milliseconds since 1970.
  struct Reading {
    Step at = 0;
    uint64_t earliest_ms = 0;
    uint64_t latest_ms = 0;
    uint64_t doubt_ms = 0;  // A time to live may count from so much after `latest_ms`.
  };

  void add(const Reading& reading) { readings_.push_back(reading); }

  // Returns the extremes of all readings from the last one before `from` to the first one after `until`.
  Reading between(Step from, Step until) const;
  // Returns the first step after `from` at which some node may have reached this time, or kNever.
  Step first_reached(uint64_t time_ms, Step from) const;
  // Returns the step after which all nodes were past this time, as far as the steps between the two go.
  Step passed_by_all(uint64_t time_ms, Step from, Step until) const;

 private:
  size_t last_before(Step step) const;

  std::vector<Reading> readings_;
};

}  // namespace ringkv::simulation
