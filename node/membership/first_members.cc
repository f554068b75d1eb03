#include "node/membership/first_members.h"

#include "base/plants.h"
#include "base/text.h"
#include "replication/protocol/quorum.h"

namespace ringkv {
namespace {

bool has_majority_of_copies(const RingDescription& ring) {
  return ring.members.size() >= majority_of(ring.replicas);
}

}  // namespace

bool FirstMembers::lacks_expected(const RingDescription& ring) const {
  return !ring.open && ring.members.size() < expected;
}

bool FirstMembers::lacks_majority(const RingDescription& ring) const {
  if (planted(Plant::kFounderServesAlone)) return false;
  if (ring.open || !needs_majority) return false;
  // The expected nodes have all answered as empty before the founding, so a read misses nothing. A put waits
  // until they have joined.
  const bool expects_majority = expected >= majority_of(ring.replicas);
  return !expects_majority && !has_majority_of_copies(ring);
}

std::string lack_of_majority_text(const RingDescription& ring) {
  const size_t members = ring.members.size();
  return cat("this new cluster keeps ", ring.replicas, " copies of each key, so it needs ",
             majority_of(ring.replicas), " members to begin, and has ", members,
             "; start more nodes with --join. To do with fewer, run `kvctl plan replicas ", members,
             "` and `kvctl plan commit`, or found the cluster in an empty directory with --replicas 1. If "
             "this node has lost its data, empty its directory and start it with --join");
}

RingDescription opened_if_shrunk(const RingDescription& present, RingDescription next) {
  if (has_majority_of_copies(present) && !has_majority_of_copies(next)) next.open = true;
  return next;
}

}  // namespace ringkv
