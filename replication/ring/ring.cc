#include "replication/ring/ring.h"

#include <algorithm>

#include "base/ring/sites.h"
#include "replication/ring/preference_list.h"

namespace ringkv {

Ring::Ring(RingDescription description, TokenFunction token)
    : description_(std::move(description)),
      encoded_(encode_ring_description(description_)),
      digest_(ring_digest(encoded_)),
      token_(token),
      present_(lists_of(preference_lists(site_tables(description_), description_.members))),
      copies_held_(description_.members.size(), 0),
      has_scopes_(description_.features.contains(kSitesFeature) || uses_sites(description_)) {
  if (const std::optional<RingChange>& change = description_.change) {
    next_ = lists_of(preference_lists(site_tables(*change), change->members));
    for (uint16_t& position : next_.positions) position = present_position(change->members[position].name);
  }
  for (const uint16_t position : present_.positions) ++copies_held_[position];
  find_sites();
}

Ring::Lists Ring::lists_of(std::vector<uint16_t> positions) const {
  const auto copies = static_cast<uint32_t>(positions.size() / partitions());
  return {std::move(positions), copies};
}

// A site has equally many owners in every list, so the first list shows its copies.
void Ring::find_sites() {
  site_of_.assign(description_.members.size(), kNoSite);
  for (SiteLabel& label : all_sites(description_)) {
    for (size_t position = 0; position < site_of_.size(); ++position) {
      if (description_.members[position].site == label.name) site_of_[position] = label.number;
    }
    const auto copies_in = [&](std::span<const uint16_t> list) {
      const auto is_in_site = [&](uint16_t position) { return site_of_[position] == label.number; };
      return static_cast<uint32_t>(std::count_if(list.begin(), list.end(), is_in_site));
    };
    sites_.push_back({label.number, std::move(label.name), copies_in(preference_list(0)),
                      copies_in(next_preference_list(0))});
  }
}

const Ring::Site* Ring::find_site(SiteNumber number) const {
  const auto found = std::find_if(sites_.begin(), sites_.end(),
                                  [number](const Site& site) { return site.number == number; });
  return found == sites_.end() ? nullptr : &*found;
}

bool Ring::lists_shrink() const {
  return std::any_of(sites_.begin(), sites_.end(),
                     [](const Site& site) { return site.next_copies < site.present_copies; });
}

uint16_t Ring::present_position(std::string_view name) const {
  return static_cast<uint16_t>(description_.find_member(name) - description_.members.data());
}

bool Ring::is_on(std::span<const uint16_t> list, NodeId node) const {
  return std::any_of(list.begin(), list.end(),
                     [&](uint16_t position) { return member(position).node == node; });
}

bool Ring::is_owner(NodeId node, Partition partition) const {
  return is_on(present_.of(partition), node) || (description_.change && is_on(next_.of(partition), node));
}

double Ring::share(uint16_t position) const {
  return static_cast<double>(copies_held_[position]) / static_cast<double>(present_.positions.size());
}

}  // namespace ringkv
