// The two steps of a CA rotation in a cluster with a secret. A node decides on each step by looking at files,
// so each edit refuses a ring that has changed since then. The edits are pure, like all edits (ring_edits.h).
#pragma once

#include <string>
#include <vector>

#include "replication/topology/ring_edits.h"

namespace ringkv {

// `listed` are the CAs that the node has compared its secret with.
RingEdit second_authority_of_secret(std::string certificate, std::vector<std::string> listed);

// `surveyed` are the members that have the second CA's key. The nodes that wait to join have proved only the
// former CA, so they are forgotten and must ask again.
RingEdit finished_rotation_of_secret(std::string certificate, std::vector<Member> surveyed);

}  // namespace ringkv
