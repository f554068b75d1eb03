// The nodes that a sentinel may name as the master, and its choice among them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/ring/cluster_view.h"
#include "base/ring/peer_state.h"

namespace ringkv {

inline constexpr std::string_view kSentinelService = "ringkv";

// Each element is a valid HOST:PORT of a Redis port.
using SentinelCandidates = std::vector<std::string>;

// What a sentinel knows of its site. It is empty while the store is closed.
struct SentinelView {
  SentinelCandidates candidates = {};
  SentinelCandidates unreachable = {};  // They were candidates when this node last heard of them.
  size_t other_members = 0;
  bool is_cut_off = false;
};

// `others` has the states of the other members of this node's site, or nullptr for an unknown one.
// If this node is not ready, it is a candidate only if there is no other. If it is cut off, it is none.
SentinelView sentinel_view(const std::vector<const PeerState*>& others, const ClusterView& view,
                           const std::string& own_address, bool is_ready, bool is_cut_off);

// Orders the candidates by rendezvous hashing of the client's host, with the master first. All nodes
// therefore name the same master, and the loss of a candidate moves only its own clients.
SentinelCandidates ranked_for_client(SentinelCandidates candidates, std::string_view client_address);

}  // namespace ringkv
