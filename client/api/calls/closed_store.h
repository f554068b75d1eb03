// The error that a Db returns for every call after close().
#pragma once

#include <string>

#include "ringkv/status.h"

namespace ringkv {

inline Status closed_store_error(const std::string& name) {
  return unavailable(name + " is closed").with_reason(StatusReason::kStoreClosed);
}

}  // namespace ringkv
