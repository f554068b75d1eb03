// Reports this node's keys, bytes and request rates by bucket, for /metrics and for the statistics from which
// /v1/usage is made. It also tells the sizes that the limits of the buckets are compared with.
//
// All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/statistics/metrics.h"
#include "base/time.h"
#include "node/monitoring/bucket_sizes.h"
#include "node/monitoring/metrics_page.h"
#include "ports/bucket_counts.h"
#include "ports/http/admin/member_gathering.h"
#include "replication/replica/bucket_limits.h"

namespace ringkv {

class BucketUsage {
 public:
  static constexpr std::chrono::seconds kLimitsInterval{1};

  // This callback is only called while the node's store is open.
  using GetMap = std::function<BucketMap&()>;

  struct KeyEstimate {
    double keys = 0;
    double expiring_keys = 0;
  };

  BucketUsage(const BucketCounts& requests, GetMap map) : requests_(requests), map_(std::move(map)) {}

  bool must_review_limits(Time now) const { return now >= review_at_; }
  // Returns the sizes to enforce, if the node serves.
  std::optional<BucketSizes> review_limits(const NodeSight& node, Time now);

  void add_metrics(const NodeSight& node, Metrics& metrics);
  // The node's store must be open for these two.
  void add_statistics(const NodeSight& node, Metrics& metrics);
  KeyEstimate estimate_of_one_copy(const NodeSight& node, const BucketDescription& bucket);

 private:
  // Call this before totals_of().
  const SizeCoverage& update_coverage(const NodeSight& node);
  BucketTotals totals_of(const NodeSight& node, const BucketDescription& bucket) const;

  const BucketCounts& requests_;
  const GetMap map_;
  CountedPartitions counted_;
  Time review_at_ = Time::min();
};

// Gathers the response of /v1/usage.
void gather_usage(const HttpCallPtr& call, const std::vector<std::string>& members,
                  const SharedResponse::Respond& respond);

}  // namespace ringkv
