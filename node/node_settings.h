// The settings with which a node is made.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/statistics/metrics.h"
#include "base/statistics/process_usage.h"
#include "node/data_plane/life.h"
#include "node/data_plane/store_opener.h"
#include "node/membership/first_members.h"
#include "node/membership/founder.h"
#include "node/monitoring/recent_warnings.h"
#include "node/security/node_security.h"
#include "replication/topology/labels.h"
#include "ringkv/options.h"
#include "ringkv/version.h"
#include "storage/engine/data_directory.h"

namespace ringkv {

struct NodeSettings {
  Options options = {};  // The other fields are derived from these, or belong to whoever runs the node.
  Identity identity;     // If it names no cluster, the node must first found or join one.
  Founding founding;
  FoundingRules founding_rules;
  bool disputed = false;                      // see DataDirectory::write_dispute
  std::optional<PlacerKind> placer_expected;  // of the ring that the node joins
  LabelsGiven labels;    // From the second start on, the labels are checked against the ring's.
  Address peer_address;  // as advertised; empty: no other nodes
  Address client_address;
  std::string release = version();  // `kvctl status` shows this text. A simulated node omits the commit.
  Features features = supported_features();  // The simulator changes this to imitate other releases.
  // Stores the identity, which a join may have changed. It is called once, on the loop, when the ring is on
  // disk.
  std::function<Status(const Identity&)> keep_identity;
  // Stores the identity just before the node founds the cluster that it names. It is called once, on the
  // loop.
  std::function<Status(const Identity&)> keep_cluster;
  std::function<Status(std::string_view why)> keep_dispute;
  Life::Settings life;
  uint64_t write_buffer_bytes = 0;
  std::vector<std::string> http_hosts;             // the names that the HTTP port answers to
  std::function<void(Metrics&)> add_host_metrics;  // adds the metrics of the process and its loop
  NodeSecurity::Settings security = {};
  std::function<std::vector<LoggedWarning>()> recent_warnings = {};  // reads the log; may be empty
  size_t admission_places_min = 64;                                  // Only the simulator changes it.
  Address resp_address = {};                                         // as advertised
  std::function<ProcessUsage()> process_usage = [] { return ProcessUsage(); };
  bool may_serve_alone = false;  // Only the simulator sets it, to imitate an existing cluster of one node.

  FirstMembers first_members() const {
    return {.expected = founding_rules.nodes_expected,
            .needs_majority = !peer_address.empty() && !may_serve_alone};
  }
};

}  // namespace ringkv
