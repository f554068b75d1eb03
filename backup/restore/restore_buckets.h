// Decides what a restore must do about the buckets of its target.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "backup/restore/selection.h"

namespace ringkv::backup {

struct BucketPlan {
  std::vector<BucketInfo> to_create;
  std::map<std::string, Indexes> indexes_to_add;  // for each bucket that exists
  std::vector<std::string> warnings;
};

// `ring` is the target's. INVALID_ARGUMENT if a bucket exists there with another conflict rule.
Result<BucketPlan> plan_buckets(const Manifest& manifest, const Selection& selection, const Survey& target,
                                const RingInfo& ring);

}  // namespace ringkv::backup
