// Lets the health check speak of a whole site instead of each of its members. These functions are pure, and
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

// Takes the sites that are wholly among `members` out of that set, and returns their members by site.
std::map<std::string, MemberPositions> take_whole_sites(const Ring& ring, MemberPositions& members);

// Takes the links between two sites out of `links` if all of them are there, and returns them by the pair of
// sites.
using SitePair = std::pair<std::string, std::string>;  // in order of name
std::map<SitePair, MemberLinks> take_site_links(const Ring& ring, MemberLinks& links);

}  // namespace ringkv
