// Decides which owners of a key count for a request: those of all sites, or those of one. These functions are
// pure.
#pragma once

#include <cstdint>

#include "base/requests/data_requests.h"
#include "replication/protocol/ring_view.h"

namespace ringkv {

struct RequestScope {
  SiteNumber site = kNoSite;  // Only this site's owners count. With kNoSite, all owners count.
  // True if this is the bucket's own scope, so that the bucket's r and w apply. In the other scope, the
  // default is a majority.
  bool is_buckets = true;

  bool is_local() const { return site != kNoSite; }
  // These two return 0 for a majority.
  uint32_t default_r(const BucketDescription& bucket) const { return is_buckets ? bucket.read_quorum : 0; }
  uint32_t default_w(const BucketDescription& bucket) const { return is_buckets ? bucket.write_quorum : 0; }

  friend auto operator<=>(const RequestScope&, const RequestScope&) = default;
};

// Returns INVALID_ARGUMENT for a local request to a consistent bucket. Returns UNAVAILABLE for a local
// request that comes from another site's client, or that this node's site doesn't serve.
Result<RequestScope> scope_of(const RingView& view, const BucketDescription& bucket, const AskedScope& asked);

// The reads before a write, and the read that settles its retry, have the write's own scope.
RequestScope scope_of_read_for_write(const RingView& view, RequestScope of_write);

// Returns UNAVAILABLE if the scope is local, and its site is joining or leaving.
Status check_site_serves(const RingView& view, RequestScope scope);

}  // namespace ringkv
