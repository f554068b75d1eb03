// Says how much fits into a run, and what a run weighs in a BulkWindow of kRunKeysWhenIdleMax keys. Restores
// and loads share these functions, which are pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "base/requests/run_limits.h"
#include "util/bulk_window.h"

namespace ringkv::backup {

// With this weight, the window holds 256 requests.
inline constexpr uint64_t kRequestWeightMin = kRunKeysWhenIdleMax / 256;

struct RunSize {
  size_t keys = 0;
  size_t bytes = 0;  // of the keys, by encode_run_key()
};

inline bool fits_into_run(RunSize size) {
  constexpr size_t kRunHeadBytes = 2;  // for the number of keys
  return size.keys <= kRunKeysMax && kRunHeadBytes + size.bytes <= kRunBytesMax;
}

// The window counts as in an idle cluster, so a run weighs more beside clients.
inline BulkWeight weight_of_run(RunSize size, bool is_cluster_idle) {
  constexpr uint64_t kBytesOfKeyWeight = 1024;
  const uint64_t keys = std::max<uint64_t>(size.keys, size.bytes / kBytesOfKeyWeight);
  const uint64_t factor = is_cluster_idle ? 1 : kRunKeysWhenIdleMax / kRunKeysBesideClientsMax;
  return {.keys = std::max(keys * factor, kRequestWeightMin), .bytes = size.bytes};
}

}  // namespace ringkv::backup
