// Runs the ring's placer once for each site, so that a change in one site moves nothing within the others.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/ring/ring_description.h"

namespace ringkv {

struct SitePlacement {
  std::vector<Member> before;                     // the present members
  std::vector<SiteTable> tables;                  // their tables
  std::map<std::string, uint32_t> replicas = {};  // the new number of copies, for sites where it changes
  // True if no data has to move. A site that changes then gets a table that ignores its present one.
  bool anew = false;
};

// Returns the tables for the members `after`, of which at least one must stay. A site keeps its table if
// nothing in it changes, and loses it if all its members leave. A new site gets as many copies as the oldest
// one, unless `replicas` names it.
Result<std::vector<SiteTable>> placed_sites(const RingDescription& ring, const SitePlacement& placement,
                                            const std::vector<Member>& after);

}  // namespace ringkv
