#include "replication/ring/preference_list.h"

#include <algorithm>
#include <string>

#include "base/plants.h"
#include "replication/ring/rack_rounds.h"

namespace ringkv {

std::vector<uint32_t> number_hosts(const std::vector<const Member*>& members) {
  const auto has_label = [](const Member* member) { return !member->host.empty(); };
  if (planted(Plant::kIgnoreHost) || planted(Plant::kIgnoreRack)) return {};
  if (std::none_of(members.begin(), members.end(), has_label)) return {};
  std::vector<std::string> hosts;
  hosts.reserve(members.size());
  for (const Member* member : members) hosts.push_back(member->rack + '/' + member->host_name());
  return number_racks({hosts.begin(), hosts.end()});
}

std::vector<uint16_t> preference_lists(const OwnerTable& owners, const std::vector<Member>& members,
                                       uint32_t copies) {
  std::vector<std::string_view> racks;
  std::vector<const Member*> all;
  for (const Member& member : members) {
    racks.push_back(member.rack);
    if (planted(Plant::kIgnoreRack)) racks.back() = member.name;
    all.push_back(&member);
  }
  std::vector<bool> on_ring(members.size(), false);
  for (const uint16_t owner : owners) on_ring[owner] = true;

  RackRounds rounds(
      {.rack_of = number_racks(racks), .on_ring = std::move(on_ring), .host_of = number_hosts(all)}, copies);
  std::vector<uint16_t> lists;
  lists.reserve(owners.size() * rounds.list_size());
  for (size_t partition = 0; partition < owners.size(); ++partition) {
    const size_t steps =
        rounds.walk(partition, owners.size(), [&](size_t place) -> uint32_t { return owners[place]; });
    for (const uint32_t node : rounds.list()) lists.push_back(static_cast<uint16_t>(node));
    if (planted(Plant::kDoubleAtWrap) && partition + steps > owners.size())
      lists.back() = lists[lists.size() - rounds.list_size()];
  }
  return lists;
}

std::vector<uint16_t> preference_lists(const std::vector<SiteTable>& tables,
                                       const std::vector<Member>& members) {
  std::vector<std::vector<uint16_t>> of_sites;
  of_sites.reserve(tables.size());
  for (const SiteTable& table : tables)
    of_sites.push_back(preference_lists(table.owners, members, table.replicas));
  if (tables.size() == 1) return std::move(of_sites.front());
  const size_t partitions = tables.front().owners.size();
  std::vector<uint16_t> lists;
  for (size_t partition = 0; partition < partitions; ++partition) {
    for (size_t turn = 0; turn < tables.size(); ++turn) {
      const std::vector<uint16_t>& of_site = of_sites[(partition + turn) % tables.size()];
      const size_t copies = of_site.size() / partitions;
      const auto first = of_site.begin() + static_cast<std::ptrdiff_t>(partition * copies);
      lists.insert(lists.end(), first, first + static_cast<std::ptrdiff_t>(copies));
    }
  }
  return lists;
}

}  // namespace ringkv
