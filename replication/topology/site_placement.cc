#include "replication/topology/site_placement.h"

#include <algorithm>
#include <set>

#include "base/ring/sites.h"
#include "base/text.h"
#include "replication/ring/placer.h"
#include "replication/topology/member_tables.h"
#include "replication/topology/site_edits.h"

namespace ringkv {
namespace {

// The placers give no partition to a member that is leaving, and its position stays.
std::vector<Member> with_other_sites_leaving(std::vector<Member> members, const std::string& site) {
  for (Member& member : members) {
    if (member.site != site) member.status = MemberStatus::kLeaving;
  }
  return members;
}

bool is_same_to_placer(const Member& a, const Member& b) {
  return a.name == b.name && a.rack == b.rack && a.host == b.host && a.weight == b.weight &&
         (a.status == MemberStatus::kLeaving) == (b.status == MemberStatus::kLeaving);
}

bool site_stays_the_same(std::vector<Member> before, std::vector<Member> after, const std::string& site) {
  const auto is_elsewhere = [&site](const Member& member) { return member.site != site; };
  std::erase_if(before, is_elsewhere);
  std::erase_if(after, is_elsewhere);
  return std::equal(before.begin(), before.end(), after.begin(), after.end(), is_same_to_placer);
}

// `present` has no owners if the site is new.
SiteTable placed_site(const RingDescription& ring, const SitePlacement& placement, const std::string& site,
                      const SiteTable& present, const std::vector<Member>& after) {
  const auto wanted = placement.replicas.find(site);
  SiteTable table{present.number, wanted == placement.replicas.end() ? present.replicas : wanted->second, {}};
  const std::vector<Member> members = with_other_sites_leaving(after, site);
  const bool is_new = present.owners.empty();
  if (ring.placer == PlacerKind::kHashed) {
    table.owners = place_hashed(members, ring.partitions());
  } else if (!is_new && table.replicas == present.replicas &&
             site_stays_the_same(placement.before, after, site)) {
    table.owners = renumbered(present.owners, placement.before, after);
  } else if (is_new || placement.anew) {
    table.owners = place_balanced({}, {}, members, ring.partitions(), table.replicas);
  } else {
    table.owners =
        place_balanced(placement.before, present.owners, members, ring.partitions(), table.replicas);
  }
  return table;
}

}  // namespace

Result<std::vector<SiteTable>> placed_sites(const RingDescription& ring, const SitePlacement& placement,
                                            const std::vector<Member>& after) {
  if (Status status = check_hosts(after); !status.ok()) return status;
  std::set<std::string> unplaced;
  for (const Member& member : after) {
    if (member.status != MemberStatus::kLeaving) unplaced.insert(member.site);
  }
  if (unplaced.size() > kSitesMax)
    return invalid_argument(cat("a cluster can have at most ", kSitesMax, " sites"));
  for (const auto& [site, replicas] : placement.replicas) {
    if (unplaced.contains(site)) continue;
    return invalid_argument(cat("site ", display_key(site), " would have no members; the sites are ",
                                names_of_sites(ring), ". For a new site, plan the joins of its nodes first"));
  }
  std::vector<SiteTable> tables;
  for (const SiteTable& present : placement.tables) {
    const std::string& site = site_name(present, placement.before);
    if (unplaced.erase(site) > 0) tables.push_back(placed_site(ring, placement, site, present, after));
  }
  // The number follows from the epoch, so that it differs from that of every site which has left.
  SiteNumber number =
      std::max(static_cast<SiteNumber>(ring.epoch * kSitesMax), placement.tables.back().number + 1);
  for (const std::string& site : unplaced)
    tables.push_back(placed_site(ring, placement, site, {number++, ring.replicas, {}}, after));
  return tables;
}

}  // namespace ringkv
