// The rules by which a stamping owner keeps a bucket within its size limit. These functions are pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "base/ring/ring_description.h"
#include "ringkv/status.h"
#include "storage/record/record.h"

namespace ringkv {

// One node's estimates of the bytes in one copy of each bucket that has a limit, by stored name.
using BucketSizes = std::map<std::string, uint64_t, std::less<>>;

// Returns the error for a write that would enlarge the key, or ok if the bucket has room.
Status check_bucket_room(const BucketSizes& sizes, const RingDescription& ring, std::string_view stored_name,
                         std::string_view key);

// Returns the bytes of the key and its value as an update sees them, or 0 if the key is absent. The stored
// bytes of a typed value include its history, so even the removal of a field can increase the stored size.
uint64_t visible_bytes(std::string_view key, const Record& record, uint64_t now_ms);

}  // namespace ringkv
