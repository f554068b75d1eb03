#include "node/site_health.h"

#include <algorithm>
#include <cstddef>
#include <vector>

namespace ringkv {
namespace {

std::map<std::string, MemberPositions> members_by_site(const Ring& ring) {
  std::map<std::string, MemberPositions> sites;
  const std::vector<Member>& members = ring.description().members;
  for (size_t position = 0; position < members.size(); ++position)
    sites[members[position].site].insert(static_cast<uint16_t>(position));
  return sites;
}

}  // namespace

std::map<std::string, MemberPositions> take_whole_sites(const Ring& ring, MemberPositions& members) {
  std::map<std::string, MemberPositions> sites = members_by_site(ring);
  if (sites.size() == 1) return {};
  std::erase_if(sites, [&members](const auto& site) {
    return !std::includes(members.begin(), members.end(), site.second.begin(), site.second.end());
  });
  std::erase_if(members, [&](uint16_t member) { return sites.contains(ring.member(member).site); });
  return sites;
}

std::map<SitePair, MemberLinks> take_site_links(const Ring& ring, MemberLinks& links) {
  std::map<SitePair, MemberLinks> pairs;
  for (const auto& link : links) {
    const std::string& one = ring.member(link.first).site;
    const std::string& other = ring.member(link.second).site;
    if (one != other) pairs[{std::min(one, other), std::max(one, other)}].insert(link);
  }
  const std::map<std::string, MemberPositions> sites = members_by_site(ring);
  std::erase_if(pairs, [&sites](const auto& pair) {
    return pair.second.size() < sites.at(pair.first.first).size() * sites.at(pair.first.second).size();
  });
  for (const auto& pair : pairs) {
    for (const auto& link : pair.second) links.erase(link);
  }
  return pairs;
}

}  // namespace ringkv
