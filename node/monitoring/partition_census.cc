#include "node/monitoring/partition_census.h"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "replication/protocol/quorum.h"

namespace ringkv {
namespace {

// Like the health check, this asks for at least a majority of the owners.
uint32_t strictest_quorum(const Ring& ring, uint32_t BucketDescription::*quorum) {
  const auto owners = static_cast<uint32_t>(ring.read_list(0).size());
  uint32_t needed = majority_of(owners);
  for (const BucketDescription& bucket : ring.description().buckets)
    needed = std::max(needed, std::min(bucket.*quorum, owners));
  return needed;
}

PartitionCensus::Counts count_partitions(const PartitionCensus::Sight& sight) {
  const Ring& ring = sight.ring;
  std::vector<uint8_t> is_reachable;
  size_t self = ring.description().members.size();
  for (const Member& member : ring.description().members) {
    if (member.node == sight.self) self = is_reachable.size();
    is_reachable.push_back(sight.view.is_reachable(member.node) ? 1 : 0);
  }
  const auto members_reached = static_cast<uint32_t>(std::count(is_reachable.begin(), is_reachable.end(), 1));
  const uint32_t r = strictest_quorum(ring, &BucketDescription::read_quorum);
  const uint32_t w = strictest_quorum(ring, &BucketDescription::write_quorum);

  PartitionCensus::Counts counts;
  const uint32_t partitions = ring.partitions();
  for (Partition partition = 0; partition < partitions; ++partition) {
    uint32_t reached = 0;
    uint32_t refilling = 0;
    for (const uint16_t owner : ring.read_list(partition)) {
      reached += is_reachable[owner];
      if (owner == self && !sight.wholeness.is_whole(partition)) refilling = 1;
    }
    const uint32_t complete = reached - refilling;
    if (complete < r || (sight.keeps_hints ? members_reached : reached) < w) ++counts.unavailable;
    if (complete < ring.description().replicas) ++counts.under_replicated;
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
