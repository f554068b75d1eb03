// The ordered buckets of a run with `--ordered` or `--atomic`. The checkers know them by name, because a
// history may ask for a key's place under a ring that doesn't have the bucket yet.
#pragma once

#include <string>
#include <string_view>

#include "base/ring/token.h"

namespace ringkv::simulation {

inline constexpr std::string_view kOrderedBucket = "ordered";
inline constexpr std::string_view kOrderedColdBucket = "ordered-cold";              // cold_keys.h
inline constexpr std::string_view kOrderedConsistentBucket = "ordered-consistent";  // register_load.h
inline constexpr std::string_view kOutboxBucket = "outbox";                         // atomic_shop.h
inline constexpr std::string_view kOrderedRowBucket = "rows-ordered";               // index_run.h
inline constexpr char kGroupSeparator = '/';

inline Separator separator_in_run(std::string_view bucket) {
  const bool is_ordered = bucket == kOrderedBucket || bucket == kOrderedColdBucket ||
                          bucket == kOrderedConsistentBucket || bucket == kOutboxBucket ||
                          bucket == kOrderedRowBucket;
  return is_ordered ? Separator(kGroupSeparator) : Separator();
}

inline GroupDigest group_in_run(std::string_view bucket, std::string_view key) {
  return group_digest_of(bucket, key, separator_in_run(bucket));
}

// The bucket must have been made before the first drop, so that its generation is 0.
inline std::string stored_name_in_run(std::string_view bucket) {
  return stored_bucket(std::string(bucket), 0, separator_in_run(bucket));
}

}  // namespace ringkv::simulation
