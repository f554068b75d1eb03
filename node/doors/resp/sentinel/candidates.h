// The nodes that a sentinel may name as the master, and its choice among them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/ring/cluster_view.h"
#include "base/ring/peer_state.h"
#include "node/doors/resp/resp_settings.h"

namespace ringkv {

inline constexpr std::string_view kSentinelService = "ringkv";

// Each element is a valid HOST:PORT of a Redis port.
using SentinelCandidates = std::vector<std::string>;

// `others` has the states of the other members of this node's site. If this node is not ready, it is a
// candidate only if there is no other.
SentinelCandidates sentinel_candidates(const std::string& own_address, bool is_ready,
                                       const std::vector<const PeerState*>& others, const ClusterView& view);

// Returns an empty list while the store is closed. The node then knows no members. If it named itself,
// clients would not ask the next sentinel.
SentinelCandidates known_candidates(const RespSettings& settings);

// Orders the candidates by rendezvous hashing of the client's host, with the master first. All nodes
// therefore name the same master, and the loss of a candidate moves only its own clients.
SentinelCandidates ranked_for_client(SentinelCandidates candidates, std::string_view client_address);

}  // namespace ringkv
