#include "base/ring/sites.h"

#include <variant>

#include "base/text.h"

namespace ringkv {
namespace {

bool has_site_labels(const std::vector<Member>& members) {
  return std::any_of(members.begin(), members.end(), [](const Member& member) {
    return member.site != kFirstSiteName || !member.host.empty();
  });
}

template <class Layout>
bool layout_uses_sites(const Layout& layout) {
  return layout.first_site != kFirstSite || !layout.other_sites.empty() || has_site_labels(layout.members);
}

// The members and the table of one site.
struct SitePart {
  std::vector<Member> members;
  SiteTable table;
};

template <class Layout>
std::optional<SitePart> part_of_site(const Layout& layout, SiteNumber site) {
  for (SiteTable& table : site_tables(layout)) {
    if (table.number != site) continue;
    const std::string name = site_name(table, layout.members);
    SitePart part{{}, std::move(table)};
    std::vector<uint16_t> positions;
    for (const Member& member : layout.members) {
      positions.push_back(static_cast<uint16_t>(part.members.size()));
      if (member.site == name) part.members.emplace_back(member).site = kFirstSiteName;
    }
    for (uint16_t& owner : part.table.owners) owner = positions[owner];
    return part;
  }
  return std::nullopt;
}

bool step_uses_sites(const PlanStep& step) {
  const auto* replicas = std::get_if<PlanReplicas>(&step);
  return std::holds_alternative<PlanHost>(step) || (replicas != nullptr && !replicas->site.empty());
}

}  // namespace

std::vector<SiteLabel> all_sites(const RingDescription& ring) {
  std::vector<SiteLabel> sites = site_labels(ring);
  if (!ring.change) return sites;
  for (SiteLabel& next : site_labels(*ring.change)) {
    const auto is_it = [&next](const SiteLabel& site) { return site.number == next.number; };
    if (std::none_of(sites.begin(), sites.end(), is_it)) sites.push_back(std::move(next));
  }
  return sites;
}

std::string names_of_sites(const RingDescription& ring) {
  std::vector<std::string> names;
  for (SiteLabel& site : all_sites(ring)) names.push_back(std::move(site.name));
  return short_list(names, " and ");
}

bool uses_sites(const RingDescription& ring) {
  if (layout_uses_sites(ring) || has_site_labels(ring.waiting) || has_local_bucket(ring)) return true;
  if (ring.change && layout_uses_sites(*ring.change)) return true;
  return ring.plan && (layout_uses_sites(ring.plan->leads_to) ||
                       std::any_of(ring.plan->steps.begin(), ring.plan->steps.end(), &step_uses_sites));
}

bool has_local_bucket(const RingDescription& ring) {
  return std::any_of(ring.buckets.begin(), ring.buckets.end(),
                     [](const BucketDescription& bucket) { return bucket.is_local; });
}

RingDescription one_site_of(RingDescription ring, SiteNumber site) {
  std::optional<SitePart> part = part_of_site(ring, site);
  if (ring.change && (ring.change->switched || !part)) {
    if (std::optional<SitePart> next = part_of_site(*ring.change, site)) part = std::move(next);
  }
  if (!part) return one_site_of(ring, ring.first_site);
  ring.members = std::move(part->members);
  set_site_tables(ring, {std::move(part->table)});
  ring.change.reset();
  ring.plan.reset();
  ring.waiting.clear();
  return ring;
}

}  // namespace ringkv
