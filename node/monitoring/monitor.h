// Serves /healthz, /readyz, /metrics, /v1/history, /v1/usage and /v1/nodes, and keeps what they show. It
// lives as long as its node, so the first three answer whatever state the store is in.
//
// All calls happen on the loop thread.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/requests/admin_requests.h"
#include "base/statistics/metrics.h"
#include "base/time.h"
#include "node/monitoring/bucket_usage.h"
#include "node/monitoring/metrics_page.h"
#include "node/monitoring/request_history.h"
#include "ports/http/admin/member_gathering.h"
#include "ports/http/http_routes.h"
#include "ports/request_counts.h"

namespace ringkv {

class Monitor {
 public:
  struct Sources {
    const Clock& clock;
    const RequestCounts& requests;
    std::function<NodeSight()> node;
    std::function<std::vector<std::string>()> why_not_caught_up;  // It is only called while the node serves.
    std::function<Statistics()> lasting_statistics;               // of the node's parts that outlive a boot
    std::function<void(Metrics&)> add_host_metrics;  // of the process and its event loop; may be empty
    BucketUsage::GetMap bucket_map;
    std::function<std::vector<LoggedWarning>()> recent_warnings;  // may be empty
    std::function<void(BucketSizes)> set_bucket_sizes;            // It is only called while the node serves.
  };

  // Adds the routes, which must not be used after this object is gone.
  Monitor(Sources sources, HttpRoutes& routes);
  Monitor(const Monitor&) = delete;
  Monitor& operator=(const Monitor&) = delete;

  void on_tick(Time now);
  MetricsPage& page() { return page_; }
  // The node's store must be open.
  BucketUsage::KeyEstimate estimate_keys(const BucketDescription& bucket) {
    return usage_.estimate_of_one_copy(sources_.node(), bucket);
  }

  Metrics metrics();
  // Adds the figures by bucket and by member to those of `kvctl stats`. The node must be serving.
  void add_statistics(Metrics& metrics);
  HistoryReport history();
  // Sets the addresses that history() reports. An empty address means that the port is closed.
  void set_addresses(std::string http_address, std::string resp_address);
  // Returns the reasons for which /readyz refuses, apart from those of a quorum. It is empty if the node is
  // ready.
  std::vector<std::string> why_not_ready(bool wants_caught_up);

 private:
  void serve_readiness(const HttpCallPtr& call);

  const Sources sources_;
  const Time started_at_ = sources_.clock.now();
  std::string http_address_;
  std::string resp_address_;
  MetricsPage page_;
  RequestHistory history_;
  BucketUsage usage_;
  SharedResponse quorum_response_;
  SharedResponse history_response_;
  SharedResponse usage_response_;
};

}  // namespace ringkv
