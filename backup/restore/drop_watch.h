// Notices that a bucket is dropped during its restore. A write names only the bucket's name, so the restore
// would otherwise go on in a new bucket of that name, and succeed with a part of its keys.
#pragma once

#include <chrono>
#include <cstdint>
#include <vector>

#include "backup/restore/restore_journal.h"
#include "ringkv/store.h"

namespace ringkv::backup {

class DropWatch {
 public:
  // `buckets` are those of the restore, as the ring of that epoch has them.
  DropWatch(Store& store, std::chrono::milliseconds timeout, BucketGenerations buckets, uint64_t epoch);

  // These two return UNAVAILABLE if one of the buckets was dropped. The first asks one node, at most every
  // two seconds, and ignores a failure to answer.
  Status check_if_due();
  Status check_with_all_members() const;

 private:
  Status check(const std::vector<SurveyedBucket>& present, uint64_t epoch) const;

  Store& store_;
  const std::chrono::milliseconds timeout_;
  const BucketGenerations buckets_;
  const uint64_t epoch_;
  std::chrono::steady_clock::time_point due_;
};

}  // namespace ringkv::backup
