// The routes that are made from the members' history reports: /v1/history for the whole cluster, and
// /v1/nodes/NAME for one member.
#pragma once

#include <string>

#include "base/statistics/metrics.h"
#include "base/time.h"
#include "node/monitoring/metrics_page.h"
#include "ports/http/admin/member_gathering.h"

namespace ringkv {

SharedResponse::Gather history_gatherer(const Clock& clock);

// Adds the statistics from which /v1/nodes/NAME learns how this node sees the other members. The node must
// have `life` and `member` set.
void add_peer_statistics(const NodeSight& node, Metrics& metrics);
// `own_name` is the name of the node that serves the call.
void serve_node_report(const HttpCallPtr& call, const Clock& clock, const std::string& own_name);

}  // namespace ringkv
