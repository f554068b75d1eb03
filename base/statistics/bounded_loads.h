// The rule by which gets of a hot key are spread over its owners. It follows "Consistent hashing with bounded
// loads" (Mirrokni, Thorup and Zadimoghaddam, 2016): an owner whose load is above a bound of the average is
// passed over. The load is what one client or coordinator has sent in the current second.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/time.h"

namespace ringkv {

inline int64_t second_of(Time now) {
  return std::chrono::duration_cast<std::chrono::seconds>(now.time_since_epoch()).count();
}

class RecentLoad {
 public:
  void add(Time now) {
    requests_ = at(now) + 1;
    second_ = second_of(now);
  }
  uint64_t at(Time now) const { return second_of(now) == second_ ? requests_ : 0; }

 private:
  int64_t second_ = 0;
  uint64_t requests_ = 0;
};

// An owner takes the next get if its load is below this. At least one owner's is. A light load stays with the
// first owner, whose cache has the key.
inline uint64_t load_bound(uint64_t load_of_all, size_t owners) {
  constexpr uint64_t kLightLoad = 64;
  constexpr uint64_t kPercentOfAverage = 110;
  return std::max(kLightLoad, load_of_all * kPercentOfAverage / 100 / std::max<size_t>(owners, 1) + 1);
}

}  // namespace ringkv
