// Decides what an empty node does that was started with --bootstrap-expect: found the cluster, join it, or
// wait. The input is one answer from every address in its list.
//
// An address that doesn't answer may belong to a cluster, so nobody founds one until all addresses have
// answered as empty nodes. Each node then chooses the lowest node id as the founder, and reports that choice
// in its own answers. The chosen node founds the cluster once all the others report it. Two nodes whose lists
// overlap therefore can't both be chosen.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "gossip/greeting.h"

namespace ringkv {

struct SeedAnswer {
  Address address;
  Result<PeerWelcome> welcome;
};

struct FounderChoice {
  enum class Action : uint8_t { kWait, kFound, kJoin };

  Action action = Action::kWait;
  NodeId founder;      // What this node reports to the others. Zero: it has not met all of them.
  std::string reason;  // For kWait: what is missing.
  Address member;      // For kJoin: the address that belongs to a cluster.
};

// `expected` counts this node too. The list may contain this node's own address, and a node more than once.
FounderChoice choose_founder(NodeId self, uint32_t expected, const std::vector<SeedAnswer>& answers);

}  // namespace ringkv
