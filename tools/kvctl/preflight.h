// What a verb that works on many keys checks before it begins.
#pragma once

#include <string>

#include "ringkv/admin.h"
#include "ringkv/status.h"
#include "tools/kvctl/session.h"

namespace ringkv::tools {

// INVALID_ARGUMENT if the bucket of --bucket doesn't exist.
Status check_bucket(Session& session);

// A scan reads a quorum of owners, which needn't have what a hint stands in for. If there are hints, this
// prints a warning that begins with `consequence`. It waits for no member for long.
void warn_of_hints(Session& session, const ClusterStatus& cluster, const std::string& consequence);

}  // namespace ringkv::tools
