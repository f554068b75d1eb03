#include "tools/common/replica_count.h"

#include <algorithm>
#include <set>
#include <string>

namespace ringkv::tools {

Result<uint32_t> replicas_for_request(Admin& admin, uint32_t typed) {
  if (typed != kAllReplicas && typed != kQuorumOfReplicas) return typed;
  const Result<RingInfo> ring = admin.ring(true);
  if (!ring.ok()) return ring.status();
  const std::set<std::string> owners(ring->owners.begin(), ring->owners.end());
  const uint32_t copies = std::min(ring->replicas, static_cast<uint32_t>(owners.size()));
  return typed == kAllReplicas ? copies : copies / 2 + 1;
}

Result<uint32_t> replicas_for_bucket(Admin& admin, uint32_t typed) {
  if (typed != kAllReplicas) return typed == kQuorumOfReplicas ? 0 : typed;
  const Result<RingInfo> ring = admin.ring();
  if (!ring.ok()) return ring.status();
  return ring->replicas;
}

}  // namespace ringkv::tools
