// What a measurement came to, as JSON and for people.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "tools/kvbench/settings.h"
#include "tools/kvbench/tally.h"

namespace ringkv::tools {

// How evenly the clients of one key were served.
struct Successes {
  uint64_t clients = 0;
  uint64_t fewest = 0;  // of any one client
  uint64_t most = 0;
};

// "each of 48 clients succeeded 12 to 40 times"
std::string successes_text(const Successes& successes);

// The median time of one read.
struct ReadTimes {
  uint64_t mirror_ns = 0;
  uint64_t map_ns = 0;
};

struct Measurement {
  Tally tally;
  double seconds = 0;
  LatencyHistogram put_latency_us = {};     // only in the workload `watch`
  std::optional<Successes> successes = {};  // only in the workload `contended`
  std::optional<ReadTimes> reads = {};      // only in the workload `mirror`

  double per_second() const { return seconds > 0 ? static_cast<double>(tally.answered) / seconds : 0; }
};

std::string to_json(const BenchSettings& settings, const Measurement& measurement);
std::string to_text(const BenchSettings& settings, const Measurement& measurement);

// Returns the line of one second. The seconds of the warm-up are marked.
std::string second_text(uint32_t second, const Tally& tally,
                        std::chrono::milliseconds warm_up = kWarmUpDefault);

// "0.87 ms"
std::string milliseconds_text(uint64_t microseconds);

}  // namespace ringkv::tools
