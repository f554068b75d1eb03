// Tracks for how long known writes have been missing on a replica. These times are the lag that operators
// see.
//
// There are two kinds of evidence. Anti-entropy finds that another owner has writes that this node lacks, or
// this node holds hints for another one. A time counts from the first evidence until the whole backlog is
// gone. A difference that nobody has noticed yet does not count, so an idle cluster with equal replicas has
// no lag.
//
// This class is a core, so it does no I/O. All calls happen on the loop thread.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "base/ids.h"
#include "base/ring/peer_state.h"
#include "base/ring/token.h"
#include "base/time.h"
#include "replication/protocol/ring_view.h"
#include "storage/hint_store.h"

namespace ringkv {

class MissingWrites {
 public:
  // `source` has writes in this partition that this node lacks.
  void on_found(NodeId source, Partition partition, Time now);
  // This node now has everything that `source` had in these partitions.
  void on_pulled(NodeId source, const std::vector<Partition>& partitions);
  // Ends the lag behind `source` if no partition is left in its backlog. The lag keeps growing between the
  // partitions of one pull.
  void on_pull_ended(NodeId source);
  // Forgets the partitions that this node and their source no longer share.
  void set_ring(const Ring& ring, NodeId self);
  // Call regularly. Forgets unreachable sources unless this node is being refilled, because the other owners
  // may have sent the same writes since.
  void tick(const RingView& view, bool is_refilling, const HintCounts& hints, Time now);

  Duration lag_behind(NodeId source, Time now) const;
  Duration lag(Time now) const;  // the longest lag behind any source

  Duration hint_wait(NodeId intended, Time now) const;
  // Returns at most kHintWaitsMax waits. They include the longest wait of each site.
  std::vector<HintWait> longest_hint_waits(Time now) const;

 private:
  struct Backlog {
    Time since;
    std::set<Partition> partitions;
  };

  struct HeldHints {
    Time since;
    SiteNumber site = kNoSite;
  };

  std::map<NodeId, Backlog> backlogs_;       // by source
  std::map<NodeId, HeldHints> hints_since_;  // by intended node
};

}  // namespace ringkv
