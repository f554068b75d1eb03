// The metrics of /metrics. Most are figures of `kvctl stats` under another name. Those start at zero whenever
// the store is reopened, so this class keeps the counts of earlier boots and adds them.
//
// All calls happen on the loop thread.
#pragma once

#include <string>

#include "base/statistics/metrics.h"
#include "base/time.h"
#include "node/data_plane/life.h"
#include "node/membership/cluster_member.h"
#include "node/membership/first_members.h"
#include "node/monitoring/partition_census.h"
#include "ringkv/admin_reports.h"
#include "storage/engine/data_directory.h"

namespace ringkv {

// The state of a node at one moment, as monitoring sees it.
struct NodeSight {
  const Identity& identity;
  const Life* life = nullptr;             // nullptr while the store is closed
  const ClusterMember* member = nullptr;  // nullptr while the store is closed, and after a failed start
  std::string why_not_ready;              // empty if it is ready
  bool is_out_of_space = false;           // its store is closed because the disk is full
  FirstMembers first_members = {};
};

class MetricsPage {
 public:
  void on_committed(Duration took) { commit_durations_.add(took); }
  // Call this before `life` is destroyed.
  void keep_counts_of(const Life& life);

  // `lasting` has the statistics of the node's parts that outlive a boot.
  void add_to(Metrics& metrics, const NodeSight& node, Statistics lasting);

 private:
  void add_ring(Metrics& metrics, const NodeSight& node);

  Statistics earlier_counts_;
  DurationHistogram commit_durations_;
  PartitionCensus census_;
};

}  // namespace ringkv
