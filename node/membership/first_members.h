// Decides how many members a new cluster needs before it serves keys. A cluster is new until its ring opens.
//
// A founder can't tell its first start from a start after the loss of its disk. If it served alone, it could
// deny keys that its old cluster has, and it would acknowledge puts that only one disk holds.
#pragma once

#include <cstdint>
#include <string>

#include "base/ring/ring_description.h"

namespace ringkv {

struct FirstMembers {
  uint32_t expected = 0;        // from --bootstrap-expect
  bool needs_majority = false;  // A store without a peer port needs none, because no node can join it.

  // True while the first put waits for the nodes of --bootstrap-expect.
  bool lacks_expected(const RingDescription& ring) const;
  // True while the node refuses all reads and writes of keys.
  bool lacks_majority(const RingDescription& ring) const;
};

// Returns the reason for that refusal, with advice.
std::string lack_of_majority_text(const RingDescription& ring);

// Returns `next`, and opens it if it takes away a majority that had joined. Nothing else in a ring would show
// that the cluster has had one.
RingDescription opened_if_shrunk(const RingDescription& present, RingDescription next);

}  // namespace ringkv
