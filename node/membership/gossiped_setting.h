// A number that an operator has set for all members, such as the throttle. Gossip carries it, and the one
// that was set last holds. The members needn't agree on it, because keeping to an older one harms nothing.
#pragma once

#include <algorithm>
#include <cstdint>
#include <tuple>

#include "base/time.h"

namespace ringkv {

class GossipedSetting {
 public:
  // Later than whatever is known, whoever's clock is ahead.
  void set(uint64_t value, WallMicros now) {
    set_at_ = std::max(now, set_at_ + 1);
    value_ = value;
  }
  void hear(uint64_t value, WallMicros set_at) {
    if (set_at > kSetAtMax) return;
    std::tie(set_at_, value_) = std::max(std::tuple(set_at_, value_), std::tuple(set_at, value));
  }

  uint64_t value() const { return value_; }      // 0: none
  WallMicros set_at() const { return set_at_; }  // 0: never

 private:
  static constexpr WallMicros kSetAtMax = WallMicros{1} << 62;  // beyond is no time

  uint64_t value_ = 0;
  WallMicros set_at_ = 0;
};

}  // namespace ringkv
