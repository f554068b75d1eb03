// Rings with several sites, for tests of pure code.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/ring/sites.h"
#include "replication/ring/ring.h"
#include "replication/topology/ring_plans.h"
#include "tests/replication/support/ring_samples.h"

namespace ringkv {

// The node of "us2" is in site "us", and has a rack of its own.
inline Member site_member(const std::string& name) {
  const uint64_t id = std::hash<std::string>()(name) | 1;
  return {.node = NodeId{id}, .disk = DiskId{id}, .name = name, .rack = name, .site = name.substr(0, 2)};
}

// The ring is open, has 64 partitions, and keeps three copies in each site.
inline RingDescription ring_in_sites(const std::vector<std::string>& names) {
  RingDescription ring = ring_of_one();
  ring.members = {site_member(names.front())};
  ring.owners.assign(64, 0);
  ring.features.insert(kSitesFeature);
  for (const std::string& name : names) ring = stepped(*joined(site_member(name))(ring));
  return *opened()(ring);
}

// The nodes that the steps let join wait first.
inline Result<RingDescription> with_site_plan_begun(RingDescription ring,
                                                    const std::vector<PlanStep>& steps) {
  for (const PlanStep& step : steps) {
    if (const auto* join = std::get_if<PlanJoin>(&step))
      ring = stepped(*waits(site_member(join->name))(ring));
  }
  const Result<RingDescription> drafted = planned(steps)(ring);
  if (!drafted.ok()) return drafted.status();
  ring = stepped(*drafted);
  return stepped(*committed(ring.epoch, 1)(ring));
}

inline std::vector<std::string> owners_in_site(const Ring& ring, Partition partition,
                                               const std::string& site) {
  std::vector<std::string> names;
  for (const uint16_t position : ring.preference_list(partition)) {
    if (ring.member(position).site == site) names.push_back(ring.member(position).name);
  }
  return names;
}

}  // namespace ringkv
