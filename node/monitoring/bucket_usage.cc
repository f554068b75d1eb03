#include "node/monitoring/bucket_usage.h"

#include <array>
#include <cmath>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "client/api/json/json_document.h"

namespace ringkv {
namespace {

// Other members read these names from this node's statistics.
constexpr const char* kCensusTaken = "census.taken";
constexpr const char* kCensusShare = "census.share";
constexpr const char* kCensusEstimated = "census.estimated";
constexpr const char* kRingPartitions = "census.partitions";
constexpr const char* kFirstOwned = "census.first_owned";
constexpr const char* kFirstOwnedChecksum = "census.first_owned_checksum";
// These are in the order of BucketCounts::Figure.
constexpr std::array kBucketRateNames = {"reads_per_s", "writes_per_s", "errors_per_s"};

std::string bucket_statistic(std::string_view bucket, std::string_view figure) {
  return cat("bucket.", bucket_label(bucket), ".", figure);
}

std::vector<bool> complete_members(const NodeSight& node) {
  std::vector<bool> is_complete;
  for (const Member& member : node.life->ring().description().members) {
    const PeerState* state = node.member == nullptr ? nullptr : node.member->states().find(member.node);
    if (member.node == node.identity.node) {
      is_complete.push_back(node.life->wholeness().incomplete() == 0);
    } else {
      is_complete.push_back(state != nullptr && state->incomplete_partitions == 0 &&
                            node.member->view().is_reachable(member.node));
    }
  }
  return is_complete;
}

// Extrapolates a sum to the partitions that the node has yet to count.
uint64_t with_unbuilt(uint64_t sum, const SizeCoverage& coverage) {
  if (coverage.counted == 0) return 0;
  return sum + std::llround(static_cast<double>(sum) * coverage.unbuilt / coverage.counted);
}

// The statistics of the members, added up.
class UsageSum {
 public:
  void add(const std::string& member, ClientReply reply) {
    auto* statistics = get_body_if<Statistics>(&reply.body);
    if (statistics == nullptr || !statistics->contains(kCensusTaken)) return unreachable_.push_back(member);
    if (statistics->at(kCensusTaken) == 0) counting_.push_back(member);
    if (const auto partitions = statistics->find(kRingPartitions); partitions != statistics->end())
      ring_partitions_ = static_cast<uint32_t>(partitions->second);
    for (const auto& [name, value] : *statistics) sums_[name] += value;
  }

  std::string json(const std::vector<BucketInfo>& buckets) const {
    Json rows = Json::array();
    for (const BucketInfo& bucket : buckets) {
      Json row = {{"name", bucket.name},
                  {"keys", one_copy(bucket.name, "keys")},
                  {"bytes", one_copy(bucket.name, "bytes")}};
      for (const char* rate : kBucketRateNames) {
        const auto found = sums_.find(bucket_statistic(bucket.name, rate));
        row[rate] = found == sums_.end() ? Json(nullptr) : Json(found->second);
      }
      rows.push_back(std::move(row));
    }
    // A fraction of a copy means that some partitions were counted more often than others.
    const double copies = sum(kCensusShare);
    const bool is_estimate = sum(kCensusEstimated) > 0 || copies != std::floor(copies);
    return one_line({{"buckets", rows},
                     {"estimated", is_estimate && !has_first_owners()},
                     {"partial", !unreachable_.empty() || !counting_.empty()},
                     {"unreachable", unreachable_},
                     {"without_usage", Json::array()},
                     {"counting", counting_}});
  }

 private:
  double sum(const std::string& name) const {
    const auto found = sums_.find(name);
    return found == sums_.end() ? 0 : found->second;
  }

  bool has_first_owners() const {
    return covers_each_partition_once(sum(kFirstOwned), sum(kFirstOwnedChecksum), ring_partitions_);
  }

  // The members' shares add up to the number of copies that were counted, in all sites.
  Json one_copy(const std::string& bucket, std::string_view figure) const {
    if (has_first_owners()) return std::llround(sum(bucket_statistic(bucket, cat("first_owned_", figure))));
    const double copies = sum(kCensusShare);
    if (copies == 0) return nullptr;
    return std::llround(sum(bucket_statistic(bucket, figure)) / copies);
  }

  Statistics sums_;
  uint32_t ring_partitions_ = 1;
  std::vector<std::string> unreachable_;
  std::vector<std::string> counting_;
};

}  // namespace

const SizeCoverage& BucketUsage::update_coverage(const NodeSight& node) {
  const Life& life = *node.life;
  return counted_.update({life.ring(), life.store().actor(), life.wholeness(), complete_members(node)},
                         map_());
}

BucketTotals BucketUsage::totals_of(const NodeSight& node, const BucketDescription& bucket) const {
  const std::string name = bucket.stored_name();
  return map_().table().totals(name, node.life->store().expired().of_bucket(name));
}

std::optional<BucketSizes> BucketUsage::review_limits(const NodeSight& node, Time now) {
  review_at_ = now + kLimitsInterval;
  if (!node.why_not_ready.empty()) return std::nullopt;
  const RingDescription& ring = node.life->ring().description();
  if (!ring.has_limited_bucket()) return BucketSizes();
  const SizeCoverage& coverage = update_coverage(node);
  BucketSizes sizes;
  for (const BucketDescription& bucket : ring.buckets) {
    if (bucket.max_bytes == 0) continue;
    sizes[bucket.stored_name()] = std::llround(bytes_at_least(totals_of(node, bucket), coverage));
  }
  return sizes;
}

void BucketUsage::add_metrics(const NodeSight& node, Metrics& metrics) {
  std::vector<std::pair<std::string, RowCounts>> series = {{std::string(kOtherBucketsLabel), {}}};
  std::vector<std::pair<std::string, double>> used = {{std::string(kOtherBucketsLabel), 0}};
  SizeCoverage coverage;
  if (node.life != nullptr) {
    coverage = update_coverage(node);
    for (const BucketDescription& bucket : node.life->ring().description().buckets) {
      const BucketTotals totals = totals_of(node, bucket);
      if (bucket.max_bytes != 0)
        used.emplace_back(bucket_label(bucket.name), std::round(bytes_at_least(totals, coverage)) /
                                                         static_cast<double>(bucket.max_bytes));
      if (requests_.slot_of(bucket.name) == BucketCounts::kOtherSlot) {
        series.front().second += totals.copies;
      } else {
        series.emplace_back(bucket_label(bucket.name), totals.copies);
      }
    }
  }
  const auto add = [&](const std::string& name, uint64_t RowCounts::* figure, std::string_view help) {
    for (const auto& [label, counts] : series)
      metrics.gauge(name, with_unbuilt(counts.*figure, coverage), help).labels = {{"bucket", label}};
  };
  add("ringkv_bucket_keys", &RowCounts::keys, "Keys of the bucket on this node.");
  add("ringkv_bucket_bytes", &RowCounts::bytes, "Bytes of the bucket's keys and their values on this node.");
  for (const auto& [label, ratio] : used) {
    auto& gauge = metrics.gauge("ringkv_bucket_limit_used_ratio", 0,
                                "This node's estimate of the bucket's size, divided by its limit.");
    gauge.labels = {{"bucket", label}};
    gauge.value = ratio;
  }
  metrics.gauge("ringkv_bucket_sizes_estimated", coverage.unbuilt > 0 ? 1 : 0,
                "1 while the node is still counting the keys and bytes by bucket.");
}

void BucketUsage::add_statistics(const NodeSight& node, Metrics& metrics) {
  const SizeCoverage& coverage = update_coverage(node);
  const auto add = [&metrics](const std::string& name, double value, std::string_view help) {
    metrics.gauge(name, 0, help).value = value;
  };
  metrics.gauge(kCensusTaken, coverage.unbuilt == 0 ? 1 : 0,
                "1 if this node has counted its keys by bucket.");
  add(kCensusShare, coverage.share(), "The share of all partitions that those counts cover.");
  metrics.gauge(kCensusEstimated, coverage.unbuilt > 0 ? 1 : 0, "1 while those counts are incomplete.");
  metrics.gauge(kRingPartitions, coverage.ring_partitions, "The partitions of the ring.");
  metrics.gauge(kFirstOwned, coverage.first_owned, "Counted partitions whose first complete owner is here.");
  add(kFirstOwnedChecksum, coverage.first_owned_checksum, "A checksum of their numbers.");
  for (const BucketDescription& bucket : node.life->ring().description().buckets) {
    const size_t slot = requests_.slot_of(bucket.name);
    const BucketTotals totals = totals_of(node, bucket);
    const auto add_count = [&](std::string_view figure, uint64_t value, std::string_view help) {
      metrics.gauge(bucket_statistic(bucket.name, figure), value, help);
    };
    if (totals.copies.keys > 0 || slot != BucketCounts::kOtherSlot) {
      add_count("keys", totals.copies.keys, "Keys in the counted partitions.");
      add_count("bytes", totals.copies.bytes, "Their bytes.");
      add_count("first_owned_keys", totals.first_owned.keys, "Keys whose first complete owner is here.");
      add_count("first_owned_bytes", totals.first_owned.bytes, "Their bytes.");
    }
    if (slot == BucketCounts::kOtherSlot) continue;
    for (size_t figure = 0; figure < kBucketRateNames.size(); ++figure)
      add(bucket_statistic(bucket.name, kBucketRateNames.at(figure)), requests_.rates(slot).at(figure),
          "A recent rate.");
  }
}

BucketUsage::KeyEstimate BucketUsage::estimate_of_one_copy(const NodeSight& node,
                                                           const BucketDescription& bucket) {
  const double share = update_coverage(node).share();
  if (share == 0) return {};
  const RowCounts counts = totals_of(node, bucket).copies;
  return {static_cast<double>(counts.keys) / share, static_cast<double>(counts.expiring_keys) / share};
}

void gather_usage(const HttpCallPtr& call, const std::vector<std::string>& members,
                  const SharedResponse::Respond& respond) {
  call->submit({ClientBuckets{}, kMemberPatience}, [call, members, respond](ClientReply reply) {
    const auto buckets = result_from<std::vector<BucketInfo>>(std::move(reply));
    if (!buckets.ok()) return respond(error_response(buckets.status()));
    collect_replies(
        *call, members, [](const std::string& member) { return ClientStatistics{member}; },
        [members, respond, all = *buckets](std::vector<ClientReply> replies) {
          UsageSum sum;
          for (size_t i = 0; i < members.size(); ++i) sum.add(members[i], std::move(replies[i]));
          respond({.body = sum.json(all)});
        });
  });
}

}  // namespace ringkv
