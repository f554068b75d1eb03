// The counters that `kvctl stats` shows for consistent buckets. Registers::add_to() describes each counter.
#pragma once

#include <cstdint>

namespace ringkv {

struct RegisterStatistics {
  uint64_t rounds = 0;
  uint64_t refused_ballots = 0;
  uint64_t conditions_failed = 0;
  uint64_t quick_gets = 0;
  uint64_t gets_by_round = 0;
  uint64_t retired = 0;
};

}  // namespace ringkv
