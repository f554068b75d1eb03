// One measurement through the HTTP ports (--http) or the Redis ports (--resp) of nodes.
#pragma once

#include "ringkv/status.h"
#include "tools/kvbench/report.h"
#include "tools/kvbench/settings.h"

namespace ringkv::tools {

// Stores the keys if the workload reads them, and then measures a closed loop.
Result<Measurement> run_socket_bench(const BenchSettings& settings);

}  // namespace ringkv::tools
