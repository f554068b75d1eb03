#include "tools/common/replica_count.h"

#include "ringkv/ring_outline.h"

namespace ringkv::tools {

Result<uint32_t> replicas_for_request(Client& client, uint32_t typed, std::chrono::milliseconds timeout) {
  if (typed != kAllReplicas && typed != kQuorumOfReplicas) return typed;
  const Result<RingOutline> ring = ring_outline(client, timeout);
  if (!ring.ok()) return ring.status();
  return typed == kAllReplicas ? ring->copies : ring->copies / 2 + 1;
}

Result<uint32_t> replicas_for_bucket(Admin& admin, uint32_t typed) {
  if (typed != kAllReplicas) return typed == kQuorumOfReplicas ? 0 : typed;
  const Result<RingInfo> ring = admin.ring();
  if (!ring.ok()) return ring.status();
  return ring->replicas;
}

}  // namespace ringkv::tools
