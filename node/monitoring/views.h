// What operators and clients see of a node: pure views of its ring, its life and what it knows of others.
#pragma once

#include "base/requests/admin_requests.h"
#include "base/ring/peer_state.h"
#include "base/ring/ring_description.h"
#include "node/data_plane/life.h"
#include "node/membership/cluster_member.h"
#include "ringkv/admin_reports.h"

namespace ringkv {

// What a member says of itself.
void add_state(MemberInfo& info, const PeerState& state);
// What it keeps for others and how far it is behind nobody knows then.
void show_down(MemberInfo& info);
ClusterStatus cluster_status(const Life& life, const ClusterMember& member, NodeId self);
RingInfo ring_info(const Ring& ring, bool owners);
RoutingTable routing_table(const Ring& ring, const StateGossip& states, SiteNumber site = kNoSite);
std::vector<BucketInfo> bucket_infos(const RingDescription& ring);
std::vector<PartitionSize> partition_sizes(const LeafTable& leaves);
Survey survey_of(const Life& life, const ClusterMember& member, const ClientSurvey& request);

}  // namespace ringkv
