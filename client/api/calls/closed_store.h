// The errors that a Db returns for every call after close(), and after it has left its cluster.
#pragma once

#include <string>

#include "ringkv/status.h"

namespace ringkv {

inline Status closed_store_error(const std::string& name) {
  return unavailable(name + " is closed").with_reason(StatusReason::kStoreClosed);
}

inline Status left_cluster_error(const std::string& name) {
  return unavailable(name + " has left its cluster; the other members hold its data")
      .with_reason(StatusReason::kNodeLeft);
}

}  // namespace ringkv
