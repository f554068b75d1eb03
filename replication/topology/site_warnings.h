// The warnings about sites and hosts that a plan's forecast, the health check and a forced ring give. These
// functions are pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/ring/ring_description.h"
#include "base/time.h"

namespace ringkv {

// A site with the copies that it really has, which are fewer than `replicas` if it has too few nodes.
struct SiteCopies {
  std::string name;
  uint32_t replicas = 0;
  uint32_t copies = 0;
  uint32_t hosts = 0;  // distinct hosts of the members that own partitions
};
std::vector<SiteCopies> site_copies(const std::vector<SiteTable>& tables, const std::vector<Member>& members);

// Returns " in site eu", or nothing if there is only one site.
std::string in_site(const std::vector<SiteCopies>& sites, const SiteCopies& site);

// Warns of two sites with equally many voters, and of sites with fewer hosts than copies. Every member that
// stays counts as a voter, because it gets its vote soon after it has joined. `verb` is "has" or "would
// have".
std::vector<std::string> layout_warnings(const std::vector<SiteCopies>& sites,
                                         const std::vector<Member>& members, const char* verb);

// Says what a change of the sites or their copies means for the buckets.
std::vector<std::string> copy_change_warnings(const std::vector<BucketDescription>& buckets,
                                              const std::vector<SiteCopies>& present,
                                              const std::vector<SiteCopies>& next);

struct LostSite {
  SiteCopies site;
  std::optional<Duration> unreachable_for = {};
};
// Says which acknowledged writes may be lost with these sites. `copies` is the sum over all sites.
std::vector<std::string> site_loss_warnings(const std::vector<BucketDescription>& buckets, uint32_t copies,
                                            const std::vector<LostSite>& lost);

}  // namespace ringkv
