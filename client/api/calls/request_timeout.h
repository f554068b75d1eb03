// A caller's timeout as the timeout of a request.
#pragma once

#include <algorithm>
#include <chrono>

#include "base/time.h"

namespace ringkv {

// The upper bound keeps deadlines from overflowing.
inline Duration timeout_from(std::chrono::milliseconds timeout) {
  return std::clamp<std::chrono::milliseconds>(timeout, std::chrono::milliseconds(0), std::chrono::hours(24));
}

}  // namespace ringkv
