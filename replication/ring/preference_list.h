// Walks clockwise from a partition and collects distinct nodes, racks in rounds: in each round every rack may
// be taken once; a node whose rack is already taken in this round is passed over and considered again in the
// next. So N copies sit on min(N, racks) racks, spread as evenly as racks allow (Dynamo paper, section 4.3,
// with racks).
#pragma once

#include <cstdint>
#include <vector>

#include "base/ring/ring_description.h"

namespace ringkv {

// For each partition its list of min(copies, owners) members, in order of acceptance, one list after another.
// `members[i].rack` names the rack of owner i; a member that owns no partition (a leaver, a joiner before its
// change) is met by no walk and is in no list.
std::vector<uint16_t> preference_lists(const OwnerTable& owners, const std::vector<Member>& members,
                                       uint32_t copies);

// Returns RackRounds::Nodes::host_of for these members. Equal host names in two racks count as two hosts.
std::vector<uint32_t> number_hosts(const std::vector<const Member*>& members);

// Joins the lists of all sites. The site that comes first rotates with the partition, so that each site has
// the first owner of an equal share of the keys.
std::vector<uint16_t> preference_lists(const std::vector<SiteTable>& tables,
                                       const std::vector<Member>& members);

// Whether a change waits until an owner of the next list has taken the partition over. It does if the owner
// gains the copy. It also does for the owners that stay, if some site's list grows shorter (takeover.h).
constexpr bool takes_over(bool is_gained, bool lists_shrink) { return is_gained || lists_shrink; }

}  // namespace ringkv
