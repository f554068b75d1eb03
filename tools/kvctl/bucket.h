// The arguments of the verbs for buckets.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "ringkv/admin.h"

namespace ringkv::tools {

struct CreateBucketVerb {
  BucketInfo bucket;
  bool if_missing = false;
  bool force = false;
};

struct ChangeBucketVerb {
  std::string name;
  Admin::BucketChange change;
};

struct DropBucketVerb {
  std::string name;
  bool yes = false;
  std::optional<std::chrono::milliseconds> timeout = {};  // for the members to erase their copies
};

}  // namespace ringkv::tools
