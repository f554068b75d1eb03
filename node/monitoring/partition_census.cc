#include "node/monitoring/partition_census.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <vector>

#include "base/ring/sites.h"
#include "replication/protocol/quorum.h"

namespace ringkv {
namespace {

// The quorums that the buckets of one scope need. Like the health check, this asks for at least a majority of
// the owners.
struct ScopeNeeds {
  SiteNumber site = kNoSite;  // Only its owners count. With kNoSite, all do.
  uint32_t r = 0;             // Both quorums are 0 if the scope has no bucket.
  uint32_t w = 0;
  uint32_t with_fallbacks = 0;  // how many can acknowledge a put if fallback nodes count
};

ScopeNeeds needs_of(const PartitionCensus::Sight& sight, SiteNumber site) {
  const Ring& ring = sight.ring;
  std::map<SiteNumber, uint32_t> copies;
  uint32_t owners = 0;
  for (const uint16_t owner : ring.read_list(0)) {
    if (site != kNoSite && ring.site_of(owner) != site) continue;
    ++copies[ring.site_of(owner)];
    ++owners;
  }
  ScopeNeeds needs{.site = site};
  for (const BucketDescription& bucket : ring.description().buckets) {
    if ((bucket.is_local && ring.sites().size() > 1) != (site != kNoSite)) continue;
    needs.r = std::max({needs.r, majority_of(owners), std::min(bucket.read_quorum, owners)});
    needs.w = std::max({needs.w, majority_of(owners), std::min(bucket.write_quorum, owners)});
  }
  // A fallback node stands in only for an owner of its own site.
  const std::vector<Member>& members = ring.description().members;
  for (size_t position = 0; position < members.size(); ++position) {
    uint32_t& unfilled = copies[ring.site_of(static_cast<uint16_t>(position))];
    if (unfilled == 0 || !sight.view.is_reachable(members[position].node)) continue;
    --unfilled;
    ++needs.with_fallbacks;
  }
  return needs;
}

PartitionCensus::Counts count_partitions(const PartitionCensus::Sight& sight) {
  const Ring& ring = sight.ring;
  const RingDescription& description = ring.description();
  std::vector<uint8_t> is_reachable;
  size_t self = description.members.size();
  for (const Member& member : description.members) {
    if (member.node == sight.self) self = is_reachable.size();
    is_reachable.push_back(sight.view.is_reachable(member.node) ? 1 : 0);
  }
  std::vector<ScopeNeeds> scopes = {needs_of(sight, kNoSite)};
  const Ring::Site* own =
      self < is_reachable.size() ? ring.find_site(ring.site_of(static_cast<uint16_t>(self))) : nullptr;
  if (ring.sites().size() > 1 && own != nullptr && own->serves())
    scopes.push_back(needs_of(sight, own->number));
  const uint32_t replicas = description.change && description.change->switched
                                ? total_replicas(*description.change)
                                : total_replicas(description);

  PartitionCensus::Counts counts;
  const uint32_t partitions = ring.partitions();
  for (Partition partition = 0; partition < partitions; ++partition) {
    bool is_served = true;
    for (const ScopeNeeds& needs : scopes) {
      uint32_t reached = 0;
      uint32_t refilling = 0;
      for (const uint16_t owner : ring.read_list(partition)) {
        if (needs.site != kNoSite && ring.site_of(owner) != needs.site) continue;
        reached += is_reachable[owner];
        if (owner == self && !sight.wholeness.is_whole(partition)) refilling = 1;
      }
      const uint32_t complete = reached - refilling;
      if (complete < needs.r || (sight.keeps_hints ? needs.with_fallbacks : reached) < needs.w)
        is_served = false;
      if (needs.site == kNoSite && complete < replicas) ++counts.under_replicated;
    }
    if (!is_served) ++counts.unavailable;
  }
  return counts;
}

}  // namespace

PartitionCensus::Counts PartitionCensus::count(const Sight& sight) {
  const bool is_refilling = sight.wholeness.incomplete() > 0;
  if (is_refilling || ring_digest_ != sight.ring.digest() || view_ != sight.view) {
    counts_ = count_partitions(sight);
    ring_digest_ = is_refilling ? "" : sight.ring.digest();
    view_ = sight.view;
  }
  return counts_;
}

}  // namespace ringkv
