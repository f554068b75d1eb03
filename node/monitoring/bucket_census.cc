#include "node/monitoring/bucket_census.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "storage/merkle/leaf_sums.h"
#include "storage/record/record_codec.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

constexpr size_t kSampledLeaves = 512;
// The sample is read in steps of this odd number, so it is evenly spread even if the bounds end it early.
constexpr size_t kSampleStride = 317;
// One leaf's tombstones may use up at most this part of a sample's bounds at a time.
constexpr uint64_t kTombstonesShare = 32;

std::vector<CensusPlan::Range> ranges_of_partitions(const LeafTable& leaves,
                                                    const std::vector<Partition>& partitions) {
  std::vector<CensusPlan::Range> ranges;
  std::optional<Partition> next_in_range;
  for (const Partition partition : partitions) {
    if (next_in_range != partition) {
      if (leaves.partition_total(partition).keys == 0) continue;
      ranges.push_back({first_storage_key(partition, leaves.partitions()), ""});
    }
    ranges.back().upper = end_storage_key(partition, leaves.partitions());
    next_in_range = partition + 1;
  }
  return ranges;
}

// Returns how much of the store this is, from 0 to 1. Keys and bytes count equally. A sample by keys alone
// would miss a few large values, and credit their bytes to other buckets.
template <class Size>
double part_of_store(const Size& size, const CensusPlan& plan) {
  return (static_cast<double>(size.keys) / static_cast<double>(plan.records) +
          static_cast<double>(size.bytes) / static_cast<double>(plan.bytes)) /
         2;
}

// Chooses the leaves at evenly spaced points of the store. A large leaf is chosen as often as its size
// demands.
std::vector<CensusPlan::Range> sampled_leaves(const LeafTable& leaves,
                                              const std::vector<Partition>& partitions,
                                              const CensusPlan& plan) {
  std::vector<CensusPlan::Range> ranges(kSampledLeaves);
  size_t chosen = 0;
  double passed = 0;
  const auto next_lies_within = [&](double part) {
    return chosen < kSampledLeaves && (static_cast<double>(chosen) + 0.5) / kSampledLeaves < passed + part;
  };
  for (const Partition partition : partitions) {
    if (const double part = part_of_store(leaves.partition_total(partition), plan); !next_lies_within(part)) {
      passed += part;
      continue;
    }
    for (LeafId leaf = partition * kLeavesPerPartition; leaf < (partition + 1) * kLeavesPerPartition;
         ++leaf) {
      const double part = part_of_store(leaves.at(leaf), plan);
      for (; next_lies_within(part); ++chosen) {
        ranges[chosen * kSampleStride % kSampledLeaves] = {first_key_of_leaf(leaf, leaves.partitions()),
                                                           end_key_of_leaf(leaf, leaves.partitions())};
      }
      passed += part;
    }
  }
  return ranges;
}

// Returns the estimate less three standard deviations. They are taken on the scale of square roots, as for a
// Poisson count, so one or two hits prove nothing.
double lower_confidence_bound(double estimate, double variance) {
  const double root = std::max(0.0, 1 - 1.5 * std::sqrt(variance) / estimate);
  return estimate * root * root;
}

class CensusWalk {
 public:
  CensusWalk(const CensusPlan& plan, uint64_t now_ms) : plan_(plan), now_ms_(now_ms), left_(plan.bounds) {}

  Result<BucketCensus> run(Engine& engine) {
    census_.is_estimate = plan_.is_sample;
    for (const CensusPlan::Range& range : plan_.ranges) {
      if (is_used_up(left_)) {
        census_.is_estimate = true;
        break;
      }
      if (Status status = walk(engine, range); !status.ok()) return status;
    }
    if (census_.is_estimate) scale_to_totals();
    return std::move(census_);
  }

 private:
  // A tally sums up one range. `all` includes expired values.
  struct Tally {
    decltype(BucketCensus::sizes) live;
    BucketCensus::Size all;
  };

  static bool is_used_up(const CensusBounds& left) { return left.records == 0 || left.bytes == 0; }
  static void use(CensusBounds& left, uint64_t bytes) {
    --left.records;
    left.bytes -= std::min(left.bytes, bytes);
  }

  Status walk(Engine& engine, const CensusPlan::Range& range) {
    CensusBounds left_here = left_;
    if (plan_.is_sample)
      left_here = {1 + plan_.bounds.records / kSampledLeaves, 1 + plan_.bounds.bytes / kSampledLeaves};
    uint64_t tombstones_left = plan_.is_sample ? 1 + plan_.bounds.records / kTombstonesShare : left_.records;
    Tally tally;
    // A leaf that was chosen several times is read piece by piece, so its first records don't stand for all.
    const bool is_first_piece = !next_keys_.contains(range.lower);
    std::string& next_key = next_keys_[range.lower];
    const std::string from = next_key.empty() ? range.lower : next_key;
    std::unique_ptr<Cursor> cursor = engine.seek(Family::kData, from, range.upper);
    const auto read_piece = [&] {
      for (; cursor->valid() && !is_used_up(left_) && !is_used_up(left_here) && tombstones_left > 0;
           cursor->next()) {
        const uint64_t bytes = cursor->key().size() + cursor->value().size();
        use(left_, bytes);
        if (count(*cursor, tally)) {
          use(left_here, bytes);
        } else {
          --tombstones_left;
        }
      }
    };
    read_piece();
    // A short rest would get the weight of a whole piece, so the piece continues at the leaf's start.
    if (from != range.lower && !cursor->valid() && cursor->status().ok()) {
      cursor = engine.seek(Family::kData, range.lower, from);
      read_piece();
    }
    if (cursor->valid()) census_.is_estimate = true;
    next_key = cursor->valid() ? cursor->key() : std::string_view();
    const double weight = plan_.is_sample && tally.all.keys > 0 ? 1 / part_of_store(tally.all, plan_) : 1;
    const auto add = [weight](const BucketCensus::Size& size, BucketCensus::Size& sum) {
      sum.keys += size.keys * weight;
      sum.expiring_keys += size.expiring_keys * weight;
      sum.bytes += size.bytes * weight;
    };
    for (const auto& [bucket, size] : tally.live) {
      add(size, census_.sizes[bucket]);
      BucketCensus::Evidence& evidence = census_.evidence[bucket];
      if (is_first_piece) evidence.bytes_read += size.bytes;
      if (!plan_.is_sample) continue;
      const double bytes = size.bytes * weight;
      double& of_leaf = bytes_by_leaf_[{range.lower, bucket}];
      evidence.sample_variance += bytes * bytes;
      evidence.group_squares += 2 * of_leaf * bytes;  // The piece's own square is in the variance.
      of_leaf += bytes;
    }
    ++pieces_;
    add(tally.all, all_);
    return cursor->status();
  }

  // A damaged record is left out. The scrubber reports it. Returns false for that and for a tombstone.
  bool count(const Cursor& at, Tally& tally) {
    const std::optional<StorageKeyParts> parts = parse_storage_key(at.key());
    const Result<RecordOutline> record = decode_record_outline(at.value());
    if (!parts || !record.ok()) return false;
    if (record->head.content_bytes == 0) return false;  // The totals of the leaves leave tombstones out too.
    const auto bytes = static_cast<double>(record->head.content_bytes);
    tally.all.keys += 1;
    tally.all.bytes += bytes;
    bool has_live_value = false;
    bool expires = true;
    for (const Version& version : record->versions) {
      if (!is_live(version, now_ms_)) continue;
      has_live_value = true;
      expires = expires && version.expires_at_ms != 0;
      if (version.expires_at_ms != 0)
        census_.first_expiry_ms = std::min(census_.first_expiry_ms, version.expires_at_ms);
    }
    if (!has_live_value) return true;
    BucketCensus::Size& size = tally.live[std::string(parts->bucket)];
    size.keys += 1;
    if (expires) size.expiring_keys += 1;
    size.bytes += bytes;
    if (plan_.is_sample) return true;
    if (std::exchange(token_, parts->token) != parts->token) bytes_of_token_ = 0;
    census_.evidence[std::string(parts->bucket)].group_squares += (2 * bytes_of_token_ + bytes) * bytes;
    bytes_of_token_ += bytes;
    return true;
  }

  void scale_to_totals() {
    for (auto& [bucket, size] : census_.sizes) {
      size.keys *= static_cast<double>(plan_.records) / all_.keys;
      size.expiring_keys *= static_cast<double>(plan_.records) / all_.keys;
      const double scale = all_.bytes > 0 ? static_cast<double>(plan_.bytes) / all_.bytes : 1;
      BucketCensus::Evidence& evidence = census_.evidence[bucket];
      evidence.sample_variance =
          std::max(0.0, evidence.sample_variance - size.bytes * size.bytes / pieces_) * scale * scale;
      evidence.group_squares *= scale * scale;
      size.bytes *= scale;
    }
  }

  const CensusPlan& plan_;
  const uint64_t now_ms_;
  CensusBounds left_;
  BucketCensus census_;
  BucketCensus::Size all_;
  std::map<std::string, std::string> next_keys_;                         // by the lower end of a range
  std::map<std::pair<std::string, std::string>, double> bytes_by_leaf_;  // by that end and the bucket
  double pieces_ = 0;
  Token token_ = 0;  // of the last live record
  double bytes_of_token_ = 0;
};

}  // namespace

double BucketCensus::bytes_at_least(const std::string& bucket, double share) const {
  const auto size = sizes.find(bucket);
  if (size == sizes.end() || size->second.bytes <= 0) return 0;
  const double bytes = size->second.bytes;
  const Evidence& known = evidence.at(bucket);
  const double here = std::max(known.bytes_read, lower_confidence_bound(bytes, known.sample_variance));
  return std::max(
      here, lower_confidence_bound(bytes, known.sample_variance + (1 - share) * known.group_squares) / share);
}

CensusPlan plan_census(const LeafTable& leaves, const std::vector<Partition>& partitions,
                       CensusBounds bounds) {
  // A stored record is larger than its content by about this much.
  constexpr uint64_t kRecordOverheadBytes = 128;
  CensusPlan plan{.bounds = bounds};
  for (const Partition partition : partitions) {
    plan.records += leaves.partition_total(partition).keys;
    plan.bytes += leaves.partition_total(partition).bytes;
  }
  plan.is_sample =
      plan.records > bounds.records || plan.bytes + plan.records * kRecordOverheadBytes > bounds.bytes;
  plan.ranges =
      plan.is_sample ? sampled_leaves(leaves, partitions, plan) : ranges_of_partitions(leaves, partitions);
  if (!plan.is_sample && plan.records > 0) plan.fallback = sampled_leaves(leaves, partitions, plan);
  return plan;
}

Result<BucketCensus> take_census(Engine& engine, const CensusPlan& plan, uint64_t now_ms) {
  Result<BucketCensus> census = CensusWalk(plan, now_ms).run(engine);
  if (!census.ok() || !census->is_estimate || plan.fallback.empty()) return census;
  const CensusPlan sample{.bounds = plan.bounds,
                          .ranges = plan.fallback,
                          .is_sample = true,
                          .records = plan.records,
                          .bytes = plan.bytes};
  return CensusWalk(sample, now_ms).run(engine);
}

}  // namespace ringkv
