// The error that a Db returns for every call after close().
#pragma once

#include <string>
#include <string_view>

#include "ringkv/status.h"

namespace ringkv {

inline constexpr std::string_view kClosedStoreSuffix = " is closed";

inline Status closed_store_error(const std::string& name) {
  return unavailable(name + std::string(kClosedStoreSuffix));
}

// Tells this error from other kinds of UNAVAILABLE, which may pass.
inline bool is_closed_store_error(const Status& status) {
  return status.code() == StatusCode::kUnavailable && status.message().ends_with(kClosedStoreSuffix);
}

}  // namespace ringkv
