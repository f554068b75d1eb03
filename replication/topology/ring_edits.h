// The ring that follows from a ring and one change. Pure; an edit that finds its change made already returns
// the ring as it is, so that it can be tried again on a ring that came first. (What changes who owns what in
// a ring with data: ring_changes.h; what an operator plans: ring_plans.h.)
#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "base/ring/ring_description.h"
#include "ringkv/admin_reports.h"

namespace ringkv {

using RingEdit = std::function<Result<RingDescription>(const RingDescription&)>;

// INVALID_ARGUMENT says what is wrong with the bucket.
RingEdit new_bucket(const BucketInfo& bucket);
RingEdit changed_bucket(std::string_view name, const BucketChange& change);
RingEdit dropped_bucket(std::string_view name);

// Returns the latest epoch that a member is known to have on its disk, or 0.
using EpochOfMember = std::function<uint64_t(NodeId)>;

// Returns the members that may not know of the latest drop. The ring has the epoch of no other drop.
std::vector<Member> unaware_of_drop(const RingDescription& ring, const EpochOfMember& epoch_of);

// Refuses with kDropUnconfirmed if the name may have been dropped, and a member may not know that. Such a
// member would acknowledge writes to the old bucket, which its clients can't tell from the new one.
Status check_name_is_free(const RingDescription& ring, std::string_view name, const EpochOfMember& epoch_of);

// Changes nothing but the epoch, and names the boot that needs this. A ring without a consistent bucket stays
// as it is.
RingEdit renewed(Boot boot);

// From now on there are data: joining is no longer done by this alone.
RingEdit opened();

// A member more, its vote and its share of the partitions with it. Only while the ring isn't open; refused,
// naming both sides, when the name or the node belongs to somebody else.
RingEdit joined(const Member& joiner);
// The same for several members, with one placement. They get no votes, because a majority must not depend
// on nodes that may never come up.
RingEdit all_joined(std::vector<Member> joiners);

// An empty directory takes the place of a member's lost one. Where there are data it has no vote until it has
// got its copies.
RingEdit replaced_disk(std::string_view name, DiskId lost, DiskId disk);

}  // namespace ringkv
