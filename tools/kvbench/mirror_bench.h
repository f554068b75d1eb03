// The workload `mirror`: one client puts the keys of a group in turn, and another one mirrors the group.
#pragma once

#include "ringkv/status.h"
#include "tools/kvbench/report.h"
#include "tools/kvbench/settings.h"

namespace ringkv::tools {

// The tally has the time from when each put was due until the mirror reports its key. A put that it never
// reports is a miss.
Result<Measurement> run_mirror_bench(const BenchSettings& settings);

}  // namespace ringkv::tools
