// These functions parse an operator's input for the calls of Admin. kvctl and the HTTP port share them.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "ringkv/plan.h"
#include "ringkv/status.h"

#pragma GCC visibility push(default)
namespace ringkv {

// How long one member may take for a repair, a purge or a compaction. A scrub, the build of an index and an
// erasure may go without progress for this long.
inline constexpr std::chrono::milliseconds kWorkTimeoutDefault{600'000};

// How long Admin::pause_tasks() holds the tasks.
inline constexpr std::chrono::hours kTaskPause{1};

// Reads the words that follow `kvctl plan`, such as {"leave", "n3", "--force"}. A join of several nodes gives
// one step for each. Whether the steps suit the cluster is for Admin::plan() to say.
Result<std::vector<PlanStep>> parse_plan_steps(std::vector<std::string> words);

// Reads the bytes a second for Admin::throttle(): "50MB" or "50MB/s", from 1 KiB to 2 GB. "auto" gives 0.
Result<uint64_t> parse_rate(std::string_view text);

}  // namespace ringkv
#pragma GCC visibility pop
