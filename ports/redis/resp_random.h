// Random numbers for the commands of the Redis port. They are not fit for secrets.
#pragma once

#include <cstdint>

#include "base/environment/random.h"

namespace ringkv {

// `bound` must not be 0.
uint64_t resp_random_below(uint64_t bound);

// While this object exists, the random numbers of its thread are derived from `source`, so that a simulation
// can be repeated. A command that needs no random number draws nothing from `source`.
class RespRandomScope {
 public:
  explicit RespRandomScope(Random& source);
  RespRandomScope(const RespRandomScope&) = delete;
  RespRandomScope& operator=(const RespRandomScope&) = delete;
  ~RespRandomScope();
};

}  // namespace ringkv
