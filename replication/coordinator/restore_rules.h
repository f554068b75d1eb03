// Decides which owners a restore's write must hear from (docs/internals/runs.md). A single write hears from
// an owner by its read, and a run by a good copy. These functions are pure.
#pragma once

#include <chrono>
#include <vector>

#include "base/requests/data_requests.h"
#include "replication/coordinator/put_request.h"
#include "replication/protocol/ring_view.h"

namespace ringkv {

// A restore's write waits so long for the owners that it could do without.
inline constexpr Duration kRestorePatience = std::chrono::seconds(1);

// Returns true if one of the owners in `heard` has each write of the key that W owners have acknowledged.
bool has_heard_enough(const RingView& view, const PutRequest& put, const std::vector<NodeId>& heard);

// Returns true if the write goes on waiting for the owners that it asked at `asked_at`.
bool awaits_silent_owners(const RingView& view, const PutRequest& put, const std::vector<NodeId>& heard,
                          Time asked_at, Time now);

// Returns true if a repetition of this put's operation can't be answered with a receipt, because nobody
// remembers whether the first try was confirmed. Writing it anew gives the same state.
inline bool must_be_written_anew(const ClientPut& put, const BucketDescription& bucket) {
  return put.is_of_restore() && !bucket.is_consistent();
}

}  // namespace ringkv
