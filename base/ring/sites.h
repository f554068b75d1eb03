// Reads and edits the sites of a ring description. `Layout` is a RingDescription or a RingChange, both of
// which have members and one owner table for each site.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ring/ring_description.h"

namespace ringkv {

// Returns copies of the tables, in order of their numbers.
template <class Layout>
std::vector<SiteTable> site_tables(const Layout& layout) {
  std::vector<SiteTable> tables = {{layout.first_site, layout.replicas, layout.owners}};
  tables.insert(tables.end(), layout.other_sites.begin(), layout.other_sites.end());
  return tables;
}

// There must be at least one table, and they must be in order of their numbers.
template <class Layout>
void set_site_tables(Layout& layout, std::vector<SiteTable> tables) {
  layout.first_site = tables.front().number;
  layout.replicas = tables.front().replicas;
  layout.owners = std::move(tables.front().owners);
  layout.other_sites.assign(std::make_move_iterator(tables.begin() + 1),
                            std::make_move_iterator(tables.end()));
}

inline const std::string& site_name(const SiteTable& table, const std::vector<Member>& members) {
  return members[table.owners.front()].site;
}

// A site without its table.
struct SiteLabel {
  SiteNumber number = kNoSite;
  std::string name;
  uint32_t replicas = 0;
};

template <class Layout>
std::vector<SiteLabel> site_labels(const Layout& layout) {
  std::vector<SiteLabel> labels = {
      {layout.first_site, layout.members[layout.owners.front()].site, layout.replicas}};
  for (const SiteTable& table : layout.other_sites)
    labels.push_back({table.number, site_name(table, layout.members), table.replicas});
  return labels;
}

// Returns the site that has a table under this name. Its number is kNoSite if there is none.
template <class Layout>
SiteLabel site_named(const Layout& layout, std::string_view name) {
  for (SiteLabel& label : site_labels(layout)) {
    if (label.name == name) return std::move(label);
  }
  return {};
}

// Returns N, which is the sum over all sites.
template <class Layout>
uint32_t total_replicas(const Layout& layout) {
  uint32_t replicas = layout.replicas;
  for (const SiteTable& table : layout.other_sites) replicas += table.replicas;
  return replicas;
}

// Returns the most answers that a bucket may wait for. For a local one, these are the smallest site's copies.
template <class Layout>
uint32_t replicas_in_scope(const Layout& layout, bool is_local) {
  if (!is_local) return total_replicas(layout);
  uint32_t fewest = layout.replicas;
  for (const SiteTable& table : layout.other_sites) fewest = std::min(fewest, table.replicas);
  return fewest;
}

// Returns the sites of the present tables, followed by those that only a change under way has.
std::vector<SiteLabel> all_sites(const RingDescription& ring);
// Lists their names, as in "eu and us".
std::string names_of_sites(const RingDescription& ring);

// True if the ring has anything that needs kSitesFeature.
bool uses_sites(const RingDescription& ring);
bool has_local_bucket(const RingDescription& ring);
// Returns a ring that has only one site's members and table, no labels, no change and no plan. The table is
// the one that gets use, or else the one that the site has on the other side of a change. An unknown number
// means the oldest site. `first_site` says which site it is, and the members keep their hosts.
RingDescription one_site_of(RingDescription ring, SiteNumber site);

}  // namespace ringkv
