// Keeps many deletes under way, and repeats those that the cluster can't take.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "ringkv/bulk_remove.h"

namespace ringkv {

// Each delete replaces the versions that `owners_read` owners of all sites hold. 0 stands for the bucket's r.
Status run_removals(Store& store, const std::vector<std::string>& keys, const RemoveOptions& options,
                    uint32_t owners_read);

}  // namespace ringkv
