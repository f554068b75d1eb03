#include "node/monitoring/serving.h"

#include <algorithm>

#include "base/plants.h"
#include "base/ring/sites.h"
#include "base/text.h"
#include "replication/protocol/quorum.h"
#include "replication/protocol/request_scope.h"

namespace ringkv {

Status check_serves_local_buckets(const RingView& view) {
  if (view.ring().sites().size() == 1 || !has_local_bucket(view.ring().description())) return {};
  return check_site_serves(view, {view.own_site(), true});
}

// A site with one copy is a quorum by itself. That helps a node that reaches nobody only if there are local
// buckets.
std::string why_cut_off(const RingView& view) {
  const RingDescription& ring = view.ring().description();
  uint32_t reached = 0;
  uint32_t reached_in_site = 0;
  for (const Member& member : ring.members) {
    if (!view.answers(member.node)) continue;
    ++reached;
    if (view.is_in_own_site(member.node)) ++reached_in_site;
  }
  const SiteNumber scope = reached == 1 && !has_local_bucket(ring) ? kNoSite : view.own_site();
  uint32_t needed = majority_of(static_cast<uint32_t>(view.owners_of(0, scope).size()));
  for (const BucketDescription& bucket : ring.buckets) {
    if (bucket.read_quorum != 0 && bucket.write_quorum != 0)
      needed = std::min(needed, std::max(bucket.read_quorum, bucket.write_quorum));
  }
  if (reached_in_site >= needed || planted(Plant::kKeepClientsWhenCutOff)) return "";
  return cat(view.name_of(view.self()), " is cut off: a quorum needs ", needed, " members, and it reaches ",
             reached_in_site, " in its site, counting itself");
}

}  // namespace ringkv
