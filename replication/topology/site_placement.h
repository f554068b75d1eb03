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
  std::map<std::string, uint32_t> replicas = {};  // of the sites whose copies are to change
  bool anew =
      false;  // No data has to move, so a site that changes gets a table that ignores its present one.
};

// Returns the tables for the members `after`, of which at least one must stay. A site keeps its table if
// nothing in it changes, and loses it if all its members leave. A new site gets as many copies as the oldest
// one, unless `replicas` names it.
Result<std::vector<SiteTable>> placed_sites(const RingDescription& ring, const SitePlacement& placement,
                                            const std::vector<Member>& after);

}  // namespace ringkv
