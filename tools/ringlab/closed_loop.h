// Keeps a fixed number of requests in flight, and measures those that end after a warm-up.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>

#include "ringkv/latency_histogram.h"
#include "ringkv/status.h"

namespace ringkv::ringlab {

struct LoopSettings {
  uint32_t in_flight = 1;
  std::chrono::milliseconds warm_up{};
  std::chrono::milliseconds duration{};
};

struct LoopFigures {
  uint64_t answered = 0;
  LatencyHistogram latency_us;
};

// Begins one request, and calls `done` once with its outcome. It must call `done` from another thread, unless
// the request has failed.
using SendRequest = std::function<void(std::function<void(const Status&)> done)>;

// Adds to `figures`. The first request that fails ends the loop, and its status is returned.
Status run_closed_loop(const LoopSettings& settings, const SendRequest& send, LoopFigures& figures);

}  // namespace ringkv::ringlab
