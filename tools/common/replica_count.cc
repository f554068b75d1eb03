#include "tools/common/replica_count.h"

#include <algorithm>
#include <vector>

#include "ringkv/ring_outline.h"

namespace ringkv::tools {

Result<uint32_t> replicas_for_request(Client& client, uint32_t typed, const std::string& bucket,
                                      std::optional<Scope> scope, std::chrono::milliseconds timeout) {
  if (typed != kAllReplicas && typed != kQuorumOfReplicas) return typed;
  const Result<RingOutline> ring = ring_outline(client, timeout);
  if (!ring.ok()) return ring.status();
  const std::vector<std::string>& local = ring->local_buckets;
  const bool is_local = scope ? *scope == Scope::kLocal : std::ranges::contains(local, bucket);
  const uint32_t copies = is_local ? ring->site_copies : ring->copies;
  return typed == kAllReplicas ? copies : copies / 2 + 1;
}

Result<uint32_t> replicas_for_bucket(Admin& admin, uint32_t typed, const std::string& bucket,
                                     std::optional<Scope> scope) {
  if (typed != kAllReplicas) return typed == kQuorumOfReplicas ? 0 : typed;
  const Result<RingInfo> ring = admin.ring();
  if (!ring.ok()) return ring.status();
  if (ring->sites.size() < 2) return ring->replicas;
  if (!scope) {
    const Result<std::vector<BucketInfo>> buckets = admin.buckets();
    if (!buckets.ok()) return buckets.status();
    for (const BucketInfo& one : *buckets) {
      if (one.name == bucket) scope = one.scope;
    }
  }
  if (scope != Scope::kLocal) return ring->replicas;
  uint32_t fewest = ring->replicas;
  for (const RingSite& site : ring->sites) fewest = std::min(fewest, site.replicas);
  return fewest;
}

}  // namespace ringkv::tools
