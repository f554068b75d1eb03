#include "node/monitoring/bucket_usage.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <memory>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "client/api/json/json_document.h"

namespace ringkv {
namespace {

constexpr const char* kCensusTaken = "census.taken";
constexpr const char* kCensusShare = "census.share";
constexpr const char* kCensusEstimated = "census.estimated";
// These are in the order of BucketCounts::Figure.
constexpr std::array kBucketRateNames = {"reads_per_s", "writes_per_s", "errors_per_s"};

std::string bucket_statistic(std::string_view bucket, std::string_view figure) {
  return cat("bucket.", bucket_label(bucket), ".", figure);
}

// Copies that are incomplete, or that wait to be dropped, would falsify the cluster's sum.
std::vector<Partition> complete_own_partitions(const Life& life, NodeId self) {
  const Ring& ring = life.ring();
  std::vector<Partition> partitions;
  for (Partition partition = 0; partition < ring.partitions(); ++partition) {
    const auto owners = ring.read_list(partition);
    if (life.wholeness().is_whole(partition) &&
        std::any_of(owners.begin(), owners.end(),
                    [&](uint16_t owner) { return ring.member(owner).node == self; }))
      partitions.push_back(partition);
  }
  return partitions;
}

// The statistics of the members, added up.
class UsageSum {
 public:
  void add(const std::string& member, ClientReply reply) {
    auto* statistics = get_body_if<Statistics>(&reply.body);
    if (statistics == nullptr) return unreachable_.push_back(member);
    if (!has_usage(*statistics)) return without_usage_.push_back(member);
    if (statistics->at(kCensusTaken) == 0) counting_.push_back(member);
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
    return one_line({{"buckets", rows},
                     {"estimated", sum(kCensusEstimated) > 0 || copies != std::floor(copies)},
                     {"partial", !unreachable_.empty() || !without_usage_.empty() || !counting_.empty()},
                     {"unreachable", unreachable_},
                     {"without_usage", without_usage_},
                     {"counting", counting_}});
  }

 private:
  double sum(const std::string& name) const {
    const auto found = sums_.find(name);
    return found == sums_.end() ? 0 : found->second;
  }

  // The members' shares add up to the number of copies that were counted, in all sites.
  Json one_copy(const std::string& bucket, std::string_view figure) const {
    const double copies = sum(kCensusShare);
    if (copies == 0) return nullptr;
    return std::llround(sum(bucket_statistic(bucket, figure)) / copies);
  }

  Statistics sums_;
  std::vector<std::string> unreachable_;
  std::vector<std::string> without_usage_;
  std::vector<std::string> counting_;
};

}  // namespace

BucketUsage::BucketUsage(const Clock& clock, const BucketCounts& requests, ReadStore read_store)
    : clock_(clock), requests_(requests), read_store_(std::move(read_store)) {}

void BucketUsage::count_if_outdated(const NodeSight& node) {
  is_wanted_for_limits_ = false;
  if (!node.why_not_ready.empty()) return;
  const Life& life = *node.life;
  const uint64_t now_ms = life.moment().wall_now / 1000;
  if (counting_in_ == life.boot()) return;
  if (last_ && last_->boot == life.boot() && last_->commits == life.commits() &&
      now_ms < last_->census.first_expiry_ms)
    return;

  const Time began_at = clock_.now();
  const std::vector<Partition> partitions = complete_own_partitions(life, node.identity.node);
  const double share = static_cast<double>(partitions.size()) / life.ring().partitions();
  const auto result = std::make_shared<std::optional<Result<BucketCensus>>>();
  counting_in_ = life.boot();
  read_store_([result, plan = plan_census(life.store().leaves(), partitions),
               now_ms](Engine& engine) { result->emplace(take_census(engine, plan, now_ms)); },
              [this, result, began_at, share, boot = life.boot(), commits = life.commits()] {
                const Time now = clock_.now();
                paused_until_ = now + std::max<Duration>(kPauseMin, kPauseFactor * (now - began_at));
                counting_in_.reset();
                fresh_until_ = began_at + kLimitsCensusInterval;
                review_at_ = now;
                last_.reset();
                if (Result<BucketCensus>& census = **result; census.ok())
                  last_ = Counted{*std::move(census), share, boot, commits};
              });
}

std::optional<BucketSizes> BucketUsage::review_limits(const NodeSight& node) {
  const Time now = clock_.now();
  review_at_ = now + kPauseMin;
  if (!node.why_not_ready.empty()) return std::nullopt;
  const RingDescription& ring = node.life->ring().description();
  if (!ring.has_limited_bucket()) return BucketSizes();
  is_wanted_for_limits_ = now >= fresh_until_;
  // A census from before the first limit may be of any age, so it doesn't count once the store has changed.
  if (!last_ || (now >= std::max(fresh_until_, paused_until_) && last_->commits != node.life->commits()))
    return std::nullopt;
  BucketSizes sizes;
  for (const BucketDescription& bucket : ring.buckets) {
    if (bucket.max_bytes != 0) sizes[bucket.stored_name()] = bytes_of_one_copy(bucket);
  }
  return sizes;
}

uint64_t BucketUsage::bytes_of_one_copy(const BucketDescription& bucket) const {
  if (!last_ || last_->share <= 0) return 0;
  return static_cast<uint64_t>(std::round(last_->census.bytes_at_least(bucket.stored_name(), last_->share)));
}

BucketCensus::Size BucketUsage::size_of(const BucketDescription& bucket) const {
  if (!last_) return {};
  const auto found = last_->census.sizes.find(bucket.stored_name());
  if (found == last_->census.sizes.end()) return {};
  return {std::round(found->second.keys), std::round(found->second.bytes),
          std::round(found->second.expiring_keys)};
}

void BucketUsage::add_metrics(const NodeSight& node, Metrics& metrics) {
  wanted_until_ = clock_.now() + kInterestLasts;
  std::vector<std::pair<std::string, BucketCensus::Size>> series = {{std::string(kOtherBucketsLabel), {}}};
  std::vector<std::pair<std::string, double>> used = {{std::string(kOtherBucketsLabel), 0}};
  if (last_ && node.life != nullptr) {
    for (const BucketDescription& bucket : node.life->ring().description().buckets) {
      const BucketCensus::Size size = size_of(bucket);
      if (bucket.max_bytes != 0)
        used.emplace_back(bucket_label(bucket.name), static_cast<double>(bytes_of_one_copy(bucket)) /
                                                         static_cast<double>(bucket.max_bytes));
      if (requests_.slot_of(bucket.name) == BucketCounts::kOtherSlot) {
        series.front().second.keys += size.keys;
        series.front().second.bytes += size.bytes;
      } else {
        series.emplace_back(bucket_label(bucket.name), size);
      }
    }
  }
  const auto add = [&](const std::string& name, double BucketCensus::Size::*figure, std::string_view help) {
    for (const auto& [label, size] : series)
      metrics.gauge(name, static_cast<uint64_t>(size.*figure), help).labels = {{"bucket", label}};
  };
  add("ringkv_bucket_keys", &BucketCensus::Size::keys,
      "Live keys of the bucket on this node, at the last census.");
  add("ringkv_bucket_bytes", &BucketCensus::Size::bytes,
      "Bytes of the bucket's live keys and their values on this node.");
  for (const auto& [label, ratio] : used) {
    auto& gauge = metrics.gauge("ringkv_bucket_limit_used_ratio", 0,
                                "This node's estimate of the bucket's size, divided by its limit.");
    gauge.labels = {{"bucket", label}};
    gauge.value = ratio;
  }
  metrics.gauge("ringkv_bucket_sizes_estimated", last_ && last_->census.is_estimate ? 1 : 0,
                "1 if the keys and bytes by bucket come from a sample.");
}

void BucketUsage::add_statistics(const Life& life, Metrics& metrics) {
  wanted_until_ = clock_.now() + kInterestLasts;
  const auto add = [&metrics](const std::string& name, double value, std::string_view help) {
    metrics.gauge(name, 0, help).value = value;
  };
  add(kCensusTaken, last_ ? 1 : 0, "1 if this node has counted its keys by bucket.");
  add(kCensusShare, last_ ? last_->share : 0, "The share of all partitions that the census covers.");
  add(kCensusEstimated, last_ && last_->census.is_estimate ? 1 : 0, "1 if the census read a sample.");
  for (const BucketDescription& bucket : life.ring().description().buckets) {
    const size_t slot = requests_.slot_of(bucket.name);
    if (const BucketCensus::Size size = size_of(bucket); size.keys > 0 || slot != BucketCounts::kOtherSlot) {
      add(bucket_statistic(bucket.name, "keys"), size.keys, "Live keys at the last census.");
      add(bucket_statistic(bucket.name, "bytes"), size.bytes, "Their bytes.");
    }
    if (slot == BucketCounts::kOtherSlot) continue;
    for (size_t figure = 0; figure < kBucketRateNames.size(); ++figure)
      add(bucket_statistic(bucket.name, kBucketRateNames.at(figure)), requests_.rates(slot).at(figure),
          "A recent rate.");
  }
}

BucketCensus::Size BucketUsage::estimate_of_one_copy(const BucketDescription& bucket) {
  wanted_until_ = clock_.now() + kInterestLasts;
  if (!last_ || last_->share == 0) return {};
  const BucketCensus::Size size = size_of(bucket);
  return {size.keys / last_->share, size.bytes / last_->share, size.expiring_keys / last_->share};
}

bool has_usage(const Statistics& statistics) { return statistics.contains(kCensusTaken); }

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
