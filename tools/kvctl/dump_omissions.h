// What a dump leaves out: the other buckets, its own bucket's settings, and expiry times.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "ringkv/admin.h"
#include "ringkv/store.h"

namespace ringkv::tools {

class DumpOmissions {
 public:
  DumpOmissions(std::vector<BucketInfo> buckets, std::string dumped)
      : buckets_(std::move(buckets)), dumped_(std::move(dumped)) {}

  // Call for each entry of the dump.
  void note(const ScanEntry& entry);

  // Empty if loading the dump into a new cluster restores everything.
  std::vector<std::string> warnings() const;

 private:
  const std::vector<BucketInfo> buckets_;
  const std::string dumped_;

  uint64_t expiring_ = 0;
  std::string first_to_expire_;
  uint64_t first_expiry_ms_ = 0;
  uint64_t last_expiry_ms_ = 0;
};

}  // namespace ringkv::tools
