// Decides from the members' conditions whether the cluster serves quorum reads and writes for all keys, and
// puts the result into words. It is a pure function of the ring and those conditions.
//
// A read needs r owners that answer and have all of the partition. A write needs one owner that takes puts,
// and w owners or fallback nodes that do. During a ring change, it needs them on both preference lists.
// For a local bucket, only the owners in the queried node's site count.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/ring/peer_state.h"
#include "node/membership/first_members.h"
#include "replication/ring/ring.h"
#include "ringkv/admin_reports.h"

namespace ringkv {

struct MemberCondition {
  std::optional<TransferReport> report;  // empty if the member did not answer
  bool is_down = false;                  // it was already known to be unreachable
  bool is_forgetful = false;             // it was restored from an older copy (gossip/older_copy.h)
  bool never_started = false;            // it was admitted, and has not come up
  UnusedLabels unused_labels = {};
  Fitness fitness = Fitness::kFit;
  bool is_passed_over = false;  // as in ClusterView
  uint32_t backlog_percent = 0;
};

// These settings of the queried node decide whether it accepts a put.
struct PutSettings {
  bool hints_enabled = true;
  FirstMembers first_members = {};
};

// `conditions` has one entry for each member, in the ring's order. `self` is the node that clients would ask.
// `tls_warnings` follow the other warnings, and count for the summary like them.
ClusterHealth judge_health(const Ring& ring, NodeId self, const std::vector<MemberCondition>& conditions,
                           const PutSettings& settings, const std::vector<std::string>& tls_warnings = {});

}  // namespace ringkv
