#include "node/monitoring/site_report.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/ring/sites.h"

namespace ringkv {
namespace {

void keep_smallest(std::optional<double>& smallest, double value) {
  smallest = std::min(smallest.value_or(value), value);
}

uint32_t replicas_to_keep(const RingDescription& ring, const Ring::Site& site) {
  if (ring.change && site.next_copies > 0) return site_named(*ring.change, site.name).replicas;
  return site_named(ring, site.name).replicas;
}

const char* state_of_site(const Ring::Site& site, bool is_lost, const SiteInfo& info) {
  if (is_lost) return "lost";
  if (info.nodes_up == 0) return "unreachable";
  if (site.serves()) return info.nodes_up < info.nodes ? "degraded" : "serving";
  return site.present_copies == 0 ? "joining" : "leaving";
}

SiteInfo site_info(const Ring& ring, const Ring::Site& site, const SiteSight& sight) {
  SiteInfo info;
  info.name = site.name;
  info.replicas = replicas_to_keep(ring.description(), site);
  bool is_lost = true;
  std::optional<double> down_seconds;
  for (size_t position = 0; position < sight.members.size(); ++position) {
    const Member& member = ring.member(static_cast<uint16_t>(position));
    if (member.site != site.name) continue;
    const MemberInfo& figures = sight.members[position];
    ++info.nodes;
    if (member.voter) ++info.voters;
    if (member.node == sight.self) info.is_own = true;
    if (member.lost) continue;
    is_lost = false;
    info.lag_seconds = std::max(info.lag_seconds.value_or(0), figures.lag_seconds.value_or(0));
    if (figures.down_seconds) keep_smallest(down_seconds, *figures.down_seconds);
    if (figures.state == "down") continue;
    ++info.nodes_up;
    if (const std::optional<Duration> round_trip = sight.round_trip(member.node))
      keep_smallest(info.round_trip_seconds, std::chrono::duration<double>(*round_trip).count());
  }
  if (info.is_own) info.round_trip_seconds.reset();
  if (!sight.keeps_hints && info.nodes_up == 0) info.lag_seconds = down_seconds;
  info.state = state_of_site(site, is_lost, info);
  return info;
}

}  // namespace

std::vector<SiteInfo> site_infos(const Ring& ring, const SiteSight& sight) {
  std::vector<SiteInfo> infos;
  for (const Ring::Site& site : ring.sites()) infos.push_back(site_info(ring, site, sight));
  std::sort(infos.begin(), infos.end(), [](const SiteInfo& a, const SiteInfo& b) { return a.name < b.name; });
  return infos;
}

}  // namespace ringkv
