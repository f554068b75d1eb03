// A local write may exist on only two of six owners, so a count over all owners can miss it. The steps that
// must see every acknowledged write therefore also count owners in each site (docs/internals/sites.md). These
// functions are pure.
#pragma once

#include <cstdint>
#include <functional>
#include <span>

#include "replication/ring/ring.h"

namespace ringkv {

// The kind of local quorum that the counted owners must overlap.
enum class LocalQuorums : uint8_t { kWrites, kReads };

// Returns n - q + 1 for a site with n copies, where q is a majority of them, or a local bucket's smaller w or
// r. It is 0 in a ring without the feature `sites`. It is also 0 for a site with one copy while no bucket is
// local, so that such a site's only owner can be replaced.
uint32_t site_count(const Ring& ring, uint32_t copies, LocalQuorums quorums);

// Returns how many more owners of this site in the list would have to count. Members that were declared lost
// lower the site's count.
uint32_t lacking_in_site(const Ring& ring, std::span<const uint16_t> list, SiteNumber site,
                         LocalQuorums quorums, const std::function<bool(NodeId)>& counts);

// Returns true if lacking_in_site() is 0 for every site.
bool each_site_has_its_count(const Ring& ring, std::span<const uint16_t> list, LocalQuorums quorums,
                             const std::function<bool(NodeId)>& counts);

}  // namespace ringkv
