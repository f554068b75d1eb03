// The workload `watch`: one client waits for a key to change, and another one puts it.
#pragma once

#include "ringkv/status.h"
#include "tools/kvbench/report.h"
#include "tools/kvbench/settings.h"

namespace ringkv::tools {

// Sends one put at a time. The tally has the time from the start of each put until its watcher is answered.
// An answer that lacks the put's value is a miss.
Result<Measurement> run_watch_bench(const BenchSettings& settings);

}  // namespace ringkv::tools
