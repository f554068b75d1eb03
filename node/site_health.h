// Lets the health check report an entire site instead of each of its members. These functions are pure, and
// find nothing in a ring with one site.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "replication/ring/ring.h"

namespace ringkv {

using MemberPositions = std::set<uint16_t>;                   // of members in the ring
using MemberLinks = std::set<std::pair<uint16_t, uint16_t>>;  // of two members each, the lower position first

// Finds the sites whose members are all in `members`. Removes those members from the set, and returns them by
// site.
std::map<std::string, MemberPositions> take_whole_sites(const Ring& ring, MemberPositions& members);

// Finds the pairs of sites for which `links` has every link between the two. Removes those links from the
// set, and returns them by pair.
using SitePair = std::pair<std::string, std::string>;  // in order of name
std::map<SitePair, MemberLinks> take_site_links(const Ring& ring, MemberLinks& links);

}  // namespace ringkv
