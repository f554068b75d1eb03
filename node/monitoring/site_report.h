// Sums up the members' figures for each site. This function is pure.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "replication/ring/ring.h"
#include "ringkv/admin_reports.h"

namespace ringkv {

struct SiteSight {
  NodeId self;
  const std::vector<MemberInfo>& members;  // in the ring's order, with their lag
  std::function<std::optional<Duration>(NodeId)> round_trip;
  bool keeps_hints = true;
};

// A site's lag is the longest lag of its members. Without hints, nothing records what an unreachable site
// misses, so its lag is the time for which it has been unreachable.
std::vector<SiteInfo> site_infos(const Ring& ring, const SiteSight& sight);

}  // namespace ringkv
