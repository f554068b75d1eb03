// What a coordinator may begin: the rules by which a request is refused before anything is asked or written.
// Pure.
#pragma once

#include <cstddef>
#include <string_view>

#include "base/requests/data_requests.h"
#include "base/ring/ring_description.h"
#include "replication/protocol/request_scope.h"
#include "replication/protocol/ring_view.h"
#include "ringkv/status.h"

namespace ringkv {

// What is under way already, and what there may be at most.
struct Load {
  size_t requests = 0;
  size_t requests_max = 0;
  size_t held_bytes = 0;  // of requests under way, and of what the store holds for its disk
  size_t held_bytes_max = 0;
};

// OVERLOADED when a request of `bytes` doesn't fit.
Status check_room(const Load& load, size_t bytes);

// The key's bucket, or why there can't be such a request.
Result<const BucketDescription*> check_target(const RingDescription& ring, std::string_view bucket,
                                              std::string_view key);
Result<const BucketDescription*> check_put(const RingDescription& ring, const ClientPut& put);

// How many of `owners` must answer: what the request asks for, or the bucket's default. `name` is "w" or "r".
Result<uint32_t> quorum_for(std::string_view name, uint32_t asked, uint32_t bucket_default, size_t owners);

// The owners that count for a put in its scope, and how many of each list it needs. INVALID_ARGUMENT when
// more are asked for than there are.
struct WriteTargets {
  Partition partition = 0;
  WriteLists lists;
  uint32_t needed = 0;
  uint32_t needed_next = 0;  // 0 where there is no next list
};
Result<WriteTargets> write_targets(const RingView& view, Partition partition, uint32_t asked,
                                   const BucketDescription& bucket, RequestScope scope);

// UNAVAILABLE when fewer nodes can be reached than must acknowledge a put of the key: owners of a list, and
// with `stand_ins` so many others of their sites as owners are missing. Names those that can't be reached.
Status check_reachable(const RingView& view, std::string_view key, const WriteTargets& targets,
                       bool stand_ins);

// The error for an option that a consistent bucket refuses.
Status not_for_consistent_bucket(std::string_view bucket, std::string_view option);

}  // namespace ringkv
