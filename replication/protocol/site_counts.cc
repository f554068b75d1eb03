#include "replication/protocol/site_counts.h"

#include <algorithm>

#include "replication/protocol/quorum.h"

namespace ringkv {

uint32_t site_count(const Ring& ring, uint32_t copies, LocalQuorums quorums) {
  if (!ring.has_scopes() || copies == 0) return 0;
  uint32_t smallest = majority_of(copies);
  bool some_bucket_is_local = false;
  for (const BucketDescription& bucket : ring.description().buckets) {
    if (!bucket.is_local) continue;
    some_bucket_is_local = true;
    const uint32_t quorum = quorums == LocalQuorums::kWrites ? bucket.write_quorum : bucket.read_quorum;
    if (quorum != 0) smallest = std::min(smallest, quorum);
  }
  return copies == 1 && !some_bucket_is_local ? 0 : copies - smallest + 1;
}

uint32_t lacking_in_site(const Ring& ring, std::span<const uint16_t> list, SiteNumber site,
                         LocalQuorums quorums, const std::function<bool(NodeId)>& counts) {
  uint32_t copies = 0;
  uint32_t surviving = 0;
  uint32_t counted = 0;
  for (const uint16_t position : list) {
    if (ring.site_of(position) != site) continue;
    ++copies;
    if (ring.member(position).lost) continue;
    ++surviving;
    counted += counts(ring.member(position).node) ? 1 : 0;
  }
  const uint32_t needed = std::min(site_count(ring, copies, quorums), surviving);
  return needed - std::min(needed, counted);
}

bool each_site_has_its_count(const Ring& ring, std::span<const uint16_t> list, LocalQuorums quorums,
                             const std::function<bool(NodeId)>& counts) {
  return !ring.has_scopes() ||
         std::all_of(ring.sites().begin(), ring.sites().end(), [&](const Ring::Site& site) {
           return lacking_in_site(ring, list, site.number, quorums, counts) == 0;
         });
}

}  // namespace ringkv
