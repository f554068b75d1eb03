// The watches of --watches. Each waits for a key of its own, which nobody writes.
#pragma once

#include <functional>

#include "ringkv/status.h"
#include "tools/kvbench/report.h"
#include "tools/kvbench/settings.h"

namespace ringkv::tools {

// Starts the watches on a client of their own, calls `measure`, and cancels them. It fails if a watch has
// ended earlier, because the measurement then had fewer watches than it claims.
Result<Measurement> beside_waiting_watches(const BenchSettings& settings,
                                           const std::function<Result<Measurement>()>& measure);

}  // namespace ringkv::tools
