// The limits of runs, on which a restore and the nodes agree (docs/internals/runs.md).
#pragma once

#include <cstddef>

namespace ringkv {

inline constexpr size_t kRunKeysMax = 512;
inline constexpr size_t kRunBytesMax = size_t{128} << 10;  // encoded

// The keys of all runs that are under way. Other clients wait behind them, so the larger limit holds only
// while the cluster is idle.
inline constexpr size_t kRunKeysBesideClientsMax = 1024;
inline constexpr size_t kRunKeysWhenIdleMax = 8192;

}  // namespace ringkv
