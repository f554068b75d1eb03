// The edits and checks of a ring that concern sites and hosts. They are pure, like all edits (ring_edits.h).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "replication/topology/ring_edits.h"

namespace ringkv {

RingEdit renamed_site(std::string_view name, std::string_view new_name);

// Returns an INVALID_ARGUMENT that lists the sites.
Status no_such_site(const RingDescription& ring, std::string_view name);

// Returns the site of a joining node. `given` is the site that the node has named, or empty. If it is empty,
// this returns the ring's only site, or INVALID_ARGUMENT if the members and the waiting nodes are in several
// sites.
Result<std::string> site_of_joiner(const RingDescription& ring, const std::string& given);

// Returns true if the joining node's site has no copies yet. Once the cluster has data, such a node waits for
// a plan.
bool founds_site(const RingDescription& ring, const Member& joiner);

// Returns INVALID_ARGUMENT if two of the members that stay share a host, but not its rack and site.
Status check_hosts(const std::vector<Member>& members);

}  // namespace ringkv
