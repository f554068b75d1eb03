// Serves a stopped lone store for as long as a verb runs, for `kvctl --open`. It starts kvnode --offline.
#pragma once

#include <optional>
#include <string>

#include "ringkv/status.h"
#include "tools/common/processes.h"

namespace ringkv::tools {

// Returns the process of the node, which stops when the result is destroyed. Returns none if a node runs in
// the directory already and can be reached.
Result<std::optional<ChildProcess>> open_stopped_store(const std::string& directory);

}  // namespace ringkv::tools
