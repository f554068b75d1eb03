// The text of `kvctl tasks`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "ringkv/cluster_reports.h"

namespace ringkv::tools {

std::string tasks_text(const TasksOfAll& tasks, size_t rows_max);

// "background work is paused for 59m 30s more; `kvctl tasks resume` ends the pause"
std::string pause_in_words(uint64_t seconds_left);

}  // namespace ringkv::tools
