// The settings with which a node is made.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/statistics/metrics.h"
#include "node/data_plane/life.h"
#include "node/data_plane/store_opener.h"
#include "node/membership/founder.h"
#include "node/monitoring/recent_warnings.h"
#include "node/security/node_security.h"
#include "replication/topology/labels.h"
#include "ringkv/version.h"
#include "storage/engine/data_directory.h"

namespace ringkv {

struct NodeSettings {
  Identity identity;  // without a cluster: one that must found or join one first
  Founding founding;
  FoundingRules founding_rules;
  bool disputed = false;      // see DataDirectory::write_dispute
  std::vector<Address> join;  // peer addresses of members
  Duration join_timeout = std::chrono::seconds(30);
  bool plan_only = false;  // waits until a plan takes it in
  // What the ring must have been founded with, where the joiner was told so.
  std::optional<uint32_t> replicas_expected;
  std::optional<uint32_t> partitions_expected;
  std::optional<PlacerKind> placer_expected;
  LabelsGiven labels;            // that must be the ring's, from the second start on
  Duration auto_remove_after{};  // zero: it gives up nobody
  Address peer_address;          // as advertised; empty: no other nodes
  Address client_address;
  bool enable_faults = false;
  std::string release = version();  // as `kvctl status` shows it; a simulated node leaves the commit out
  Features features = supported_features();  // the simulator plays other releases with this
  // The identity has changed by joining, and the ring is on disk: to be kept. Called on the loop, once.
  std::function<Status(const Identity&)> keep_identity;
  // The node is about to found the cluster that this identity names. Called on the loop, once.
  std::function<Status(const Identity&)> keep_cluster;
  std::function<Status(std::string_view why)> keep_dispute;
  // It was told to leave the cluster, and has. Not OK: its joining was cancelled, or it has founded a
  // second cluster. Called on the loop, once.
  std::function<void(const Status&)> on_left;
  Life::Settings life;
  uint64_t disk_reserve_bytes = 0;  // as in Options
  uint64_t write_buffer_bytes = 0;
  bool wait_for_disk_space = false;     // A start on a full disk is tried again instead of failing.
  std::vector<std::string> http_hosts;  // the names that the HTTP port answers to
  std::function<void(Metrics&)> add_host_metrics;  // what /metrics says of the process and its loop
  NodeSecurity::Settings security = {};
  bool resp_cross_key = false;                                       // as in Options
  std::function<std::vector<LoggedWarning>()> recent_warnings = {};  // of the log; may be empty
  Duration queue_delay = std::chrono::milliseconds(25);              // These two are as in Options::Overload.
  Duration slow_after = std::chrono::milliseconds(100);
  size_t admission_places_min = 64;  // Only the simulator changes it.
  Address resp_address = {};         // as advertised
  bool resp_strict_select = false;   // as in Options
};

}  // namespace ringkv
