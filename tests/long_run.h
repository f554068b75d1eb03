// For tests that do less work under a plain `tools/test`, or more under `tools/test --long`.
#pragma once

#include <cstdint>
#include <cstdlib>

namespace ringkv {

// An empty variable counts as unset, because tools/test always sets its variables.
inline bool is_variable_set(const char* name) {
  const char* const value = std::getenv(name);
  return value != nullptr && *value != '\0';
}

inline bool is_long_run() { return is_variable_set("RINGKV_LONG"); }

// A plain `tools/test` runs a quarter of a slow test's seeds, and leaves the rest to `tools/test --all`.
inline uint64_t seeds_to_run(uint64_t all) { return is_variable_set("TEST_ONCE") ? (all + 3) / 4 : all; }

}  // namespace ringkv
