// A client's request as it reaches the coordinator or the convergence code, and what both need to serve it.
#pragma once

#include <cstddef>

#include "base/requests/client_message.h"
#include "base/ring/ring_description.h"
#include "base/time.h"
#include "ringkv/status.h"
#include "storage/record/record.h"

namespace ringkv {

// The sender and the timing of one request.
struct Arrival {
  Requester requester;
  Time deadline;
  Time now;
  WallMicros wall_now = 0;
  // The bytes that wait to be written to disk. They include those of requests that were already answered.
  size_t backlog_bytes = 0;
  // True if a put is routed again, because its key holds a counter, hash or set.
  bool is_for_typed_value = false;
};

ClientReply refusal(Status status);
// The copies of a consistent bucket merge like those of a last-writer-wins bucket.
Conflict conflict_of(const BucketDescription& bucket);
constexpr uint64_t milliseconds(WallMicros wall) { return wall / 1000; }

}  // namespace ringkv
