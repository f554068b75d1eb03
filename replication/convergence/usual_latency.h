// Learns the p99 that client requests have when no transfer runs, separately for each level of load.
//
// A single figure is not enough. After a busy period it would be so high that a transfer could slow a light
// load down many times over without being noticed.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

namespace ringkv {

struct LatencySample {
  uint64_t requests_per_second = 0;
  uint64_t p99_us = 0;
};

class UsualLatency {
 public:
  // The estimate for a load is at most this if only much heavier loads have been seen.
  static constexpr uint64_t kLightLoadUs = 2'500;

  void add(const LatencySample& sample);

  // Returns nothing before the first sample. An estimate from another level errs on the low side:
  // TransferPace corrects one that is too low, but can't notice one that is too high.
  std::optional<uint64_t> p99_us(uint64_t requests_per_second) const;

 private:
  static constexpr size_t kLevels = 24;

  // Each level has twice the load of the one before.
  static size_t level_of(uint64_t requests_per_second);

  std::array<uint64_t, kLevels> p99_us_{};  // 0: no sample yet
};

}  // namespace ringkv
