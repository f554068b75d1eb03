// Decides what a restore must do about the buckets of its target.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "client/backup/selection.h"

namespace ringkv::backup {

struct BucketPlan {
  std::vector<BucketInfo> to_create;
  std::vector<std::string> warnings;
};

// `replicas` is the target's N. INVALID_ARGUMENT if a bucket exists there with another conflict rule.
Result<BucketPlan> plan_buckets(const Manifest& manifest, const Selection& selection, const Survey& target,
                                uint32_t replicas);

}  // namespace ringkv::backup
