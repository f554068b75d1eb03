#include "tools/simulation/checkers/placement_checker.h"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <vector>

#include "base/ring/sites.h"
#include "base/text.h"
#include "tools/simulation/history/ring_history.h"

namespace ringkv::simulation {
namespace {

// The rules for one site's part of the lists.
class SitePlacement {
 public:
  SitePlacement(const SiteTable& table, const std::vector<Member>& members)
      : members_(members), site_(site_name(table, members)) {
    const std::set<uint16_t> with_partitions(table.owners.begin(), table.owners.end());
    copies_ = std::min<size_t>(table.replicas, with_partitions.size());
    for (const uint16_t owner : with_partitions)
      hosts_of_racks_[members[owner].rack].insert(members[owner].host_name());
    for (const auto& [rack, hosts] : hosts_of_racks_) hosts_ += hosts.size();
  }

  size_t copies() const { return copies_; }

  std::optional<std::string> fault_of(const Ring& ring, std::span<const uint16_t> whole_list) const {
    const std::span<const uint16_t> list = owners_in_site(ring, whole_list, site_);
    std::set<NodeId> nodes;
    std::set<std::string> hosts;
    std::map<std::string, size_t> racks;
    size_t most = 0;
    for (const uint16_t position : list) {
      const Member& member = as_labelled(ring.member(position));
      nodes.insert(ring.member(position).node);
      hosts.insert(member.host_name());
      most = std::max(most, ++racks[member.rack]);
    }
    const bool is_even = std::all_of(hosts_of_racks_.begin(), hosts_of_racks_.end(), [&](const auto& rack) {
      const size_t taken = racks.contains(rack.first) ? racks.at(rack.first) : 0;
      return taken + 1 >= most || taken >= rack.second.size();
    });
    if (list.size() == copies_ && nodes.size() == copies_ && hosts.size() == std::min(copies_, hosts_) &&
        is_even)
      return std::nullopt;
    return cat("has copies on ", nodes.size(), " nodes, ", hosts.size(), " hosts and ", racks.size(),
               " racks of site ", site_);
  }

 private:
  // A change may give a member another rack or host.
  const Member& as_labelled(const Member& member) const {
    const auto found = std::find_if(members_.begin(), members_.end(),
                                    [&](const Member& one) { return one.name == member.name; });
    return found == members_.end() ? member : *found;
  }

  const std::vector<Member>& members_;
  std::string site_;
  size_t copies_ = 0;
  size_t hosts_ = 0;
  std::map<std::string, std::set<std::string>> hosts_of_racks_;
};

template <class Layout>
std::optional<std::string> fault_of_lists(const Ring& ring, const Layout& layout, bool is_next) {
  std::vector<SitePlacement> sites;
  size_t copies = 0;
  for (const SiteTable& table : site_tables(layout))
    copies += sites.emplace_back(table, layout.members).copies();
  for (Partition partition = 0; partition < ring.partitions(); ++partition) {
    const std::span<const uint16_t> list =
        is_next ? ring.next_preference_list(partition) : ring.preference_list(partition);
    for (const SitePlacement& site : sites) {
      if (const auto fault = site.fault_of(ring, list)) return cat("partition ", partition, " ", *fault);
    }
    if (list.size() != copies)
      return cat("partition ", partition, " has ", list.size(), " copies, not ", copies, ",");
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> fault_of_placement(const Ring& ring) {
  const RingDescription& description = ring.description();
  if (auto fault = fault_of_lists(ring, description, /*is_next=*/false)) return fault;
  return description.change ? fault_of_lists(ring, *description.change, /*is_next=*/true) : std::nullopt;
}

}  // namespace ringkv::simulation
