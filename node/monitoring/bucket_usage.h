// Reports this node's keys, bytes and request rates by bucket, for /metrics and for the statistics from which
// /v1/usage is made. It takes a census only if the last result is out of date, and either the figures were
// requested recently or a bucket has a size limit.
//
// All calls happen on the loop thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/statistics/metrics.h"
#include "base/time.h"
#include "node/doors/bucket_counts.h"
#include "node/doors/http/admin/member_gathering.h"
#include "node/monitoring/bucket_census.h"
#include "node/monitoring/metrics_page.h"
#include "replication/replica/bucket_limits.h"

namespace ringkv {

class BucketUsage {
 public:
  static constexpr std::chrono::seconds kInterestLasts{10};
  // The pause after a census is at least kPauseMin, and at least kPauseFactor times its duration.
  static constexpr std::chrono::seconds kPauseMin{1};
  static constexpr int kPauseFactor = 20;
  // A size limit asks for a census this often.
  static constexpr std::chrono::seconds kLimitsCensusInterval{10};

  // This callback behaves like Life::read_off_loop().
  using ReadStore = std::function<void(std::function<void(Engine&)>, std::function<void()>)>;

  BucketUsage(const Clock& clock, const BucketCounts& requests, ReadStore read_store);

  bool may_count(Time now) const {
    return (now < wanted_until_ || is_wanted_for_limits_) && now >= paused_until_;
  }
  void count_if_outdated(const NodeSight& node);

  // A review is due once a second, and after each census.
  bool must_review_limits(Time now) const { return now >= review_at_; }
  // Asks for a census if the limits need one. Returns the sizes to enforce, if they are known and the node
  // serves.
  std::optional<BucketSizes> review_limits(const NodeSight& node);

  // These functions report the last census, and ask for a new one.
  void add_metrics(const NodeSight& node, Metrics& metrics);
  void add_statistics(const Life& life, Metrics& metrics);
  BucketCensus::Size estimate_of_one_copy(const BucketDescription& bucket);

 private:
  struct Counted {
    BucketCensus census;
    double share = 0;  // of all partitions
    Boot boot;
    uint64_t commits = 0;  // when the census began
  };

  BucketCensus::Size size_of(const BucketDescription& bucket) const;
  uint64_t bytes_of_one_copy(const BucketDescription& bucket) const;

  const Clock& clock_;
  const BucketCounts& requests_;
  const ReadStore read_store_;
  Time wanted_until_ = Time::min();
  Time paused_until_ = Time::min();
  Time review_at_ = Time::min();
  Time fresh_until_ = Time::min();  // Until then, the last census is good enough for the limits.
  bool is_wanted_for_limits_ = false;
  std::optional<Boot> counting_in_;  // A census ends silently with the boot in which it began.
  std::optional<Counted> last_;
};

// Returns whether these statistics come from a release that has BucketUsage.
bool has_usage(const Statistics& statistics);

// Gathers the response of /v1/usage.
void gather_usage(const HttpCallPtr& call, const std::vector<std::string>& members,
                  const SharedResponse::Respond& respond);

}  // namespace ringkv
