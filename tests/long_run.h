// For tests that do more work under `tools/test --long`.
#pragma once

#include <cstdlib>

namespace ringkv {

// An empty RINGKV_LONG counts as unset, because tools/test sets it so for an ordinary run.
inline bool is_long_run() {
  const char* const value = std::getenv("RINGKV_LONG");
  return value != nullptr && *value != '\0';
}

}  // namespace ringkv
