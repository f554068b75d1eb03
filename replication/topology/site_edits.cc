#include "replication/topology/site_edits.h"

#include <algorithm>
#include <map>
#include <set>

#include "base/ring/sites.h"
#include "base/text.h"
#include "replication/topology/ring_changes.h"

namespace ringkv {
namespace {

Result<RingDescription> with_renamed_site(RingDescription ring, const std::string& name,
                                          const std::string& new_name) {
  if (Status status = check_name("site", new_name); !status.ok()) return status;
  if (Status status = check_no_change(ring); !status.ok()) return status;
  if (Status status = check_no_plan(ring); !status.ok()) return status;
  if (site_named(ring, name).number == kNoSite) return no_such_site(ring, name);
  const auto has_new_name = [&new_name](const Member& member) { return member.site == new_name; };
  if (std::any_of(ring.members.begin(), ring.members.end(), has_new_name))
    return invalid_argument(cat("site ", new_name, " exists already"));
  for (std::vector<Member>* nodes : {&ring.members, &ring.waiting}) {
    for (Member& node : *nodes) {
      if (node.site == name) node.site = new_name;
    }
  }
  return ring;
}

}  // namespace

RingEdit renamed_site(std::string_view name, std::string_view new_name) {
  return [name = std::string(name), new_name = std::string(new_name)](const RingDescription& ring) {
    return with_renamed_site(ring, name, new_name);
  };
}

Status no_such_site(const RingDescription& ring, std::string_view name) {
  return invalid_argument(
      cat("there is no site ", display_key(name), "; the cluster has ", names_of_sites(ring)));
}

Result<std::string> site_of_joiner(const RingDescription& ring, const std::string& given) {
  if (!given.empty()) return given;
  const std::vector<SiteLabel> sites = all_sites(ring);
  const char* advice = ", so a node that joins must name its own with --site";
  if (sites.size() > 1)
    return invalid_argument(cat("this cluster has the sites ", names_of_sites(ring), advice));
  // The nodes that a drafted plan adds are still listed as waiting.
  std::set<std::string> awaited;
  for (const Member& waiting : ring.waiting) awaited.insert(waiting.site);
  awaited.erase(sites.front().name);
  if (awaited.empty()) return sites.front().name;
  return invalid_argument(cat("this cluster has the site ", sites.front().name, ", and nodes wait to add ",
                              short_list({awaited.begin(), awaited.end()}, " and "), advice));
}

bool founds_site(const RingDescription& ring, const Member& joiner) {
  return std::none_of(ring.members.begin(), ring.members.end(), [&joiner](const Member& member) {
    return member.site == joiner.site && member.status != MemberStatus::kLeaving;
  });
}

Status check_hosts(const std::vector<Member>& members) {
  std::map<std::string_view, const Member*> first_of_host;
  for (const Member& member : members) {
    if (member.status == MemberStatus::kLeaving) continue;
    const Member& other = *first_of_host.try_emplace(member.host_name(), &member).first->second;
    if (other.rack == member.rack && other.site == member.site) continue;
    return invalid_argument(cat(other.name, " and ", member.name, " would both be on host ",
                                member.host_name(), ", but in rack ", other.rack, " of site ", other.site,
                                " and in rack ", member.rack, " of site ", member.site,
                                ": a host must lie in one rack of one site"));
  }
  return {};
}

}  // namespace ringkv
