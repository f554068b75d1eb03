#include "node/monitoring/bucket_sizes.h"

#include <algorithm>
#include <cmath>
#include <span>
#include <utility>

namespace ringkv {
namespace {

// Fewer rows say too little about their variance.
constexpr uint32_t kRowsForVarianceMin = 8;

double checksum_of_partition(Partition partition) { return std::pow(partition + 1.0, 2); }

// Returns the estimate less three standard deviations. They are taken on the scale of square roots, as for a
// Poisson count, so one or two hits prove nothing.
double lower_confidence_bound(double estimate, double variance) {
  const double root = std::max(0.0, 1 - 1.5 * std::sqrt(variance) / estimate);
  return estimate * root * root;
}

// Copies that are incomplete, or that wait to be dropped, would falsify the cluster's sum.
Counted role_in(Partition partition, const CountedPartitions::Sight& sight) {
  const std::span<const uint16_t> owners = sight.ring.read_list(partition);
  const auto is_self = [&sight](uint16_t owner) { return sight.ring.member(owner).node == sight.self.node; };
  if (!sight.wholeness.is_whole(partition) || std::none_of(owners.begin(), owners.end(), is_self))
    return Counted::kNot;
  const auto first = std::find_if(owners.begin(), owners.end(),
                                  [&sight](uint16_t owner) { return sight.is_complete[owner]; });
  return first != owners.end() && is_self(*first) ? Counted::kAsFirstOwner : Counted::kAsCopy;
}

}  // namespace

bool covers_each_partition_once(double first_owned, double first_owned_checksum, uint32_t ring_partitions) {
  const double all = ring_partitions;
  return first_owned == all && first_owned_checksum == all * (all + 1) * (2 * all + 1) / 6;
}

// The counted partitions are a sample of all, without replacement.
double bytes_at_least(const BucketTotals& totals, const SizeCoverage& coverage) {
  const auto bytes = static_cast<double>(totals.copies.bytes);
  if (bytes == 0) return 0;
  const double rows = coverage.counted;
  auto squares = static_cast<double>(totals.squared_bytes);
  if (coverage.counted >= kRowsForVarianceMin)
    squares = std::max(0.0, squares - bytes * bytes / rows) * rows / (rows - 1);
  const double share = coverage.share();
  return std::max(bytes, lower_confidence_bound(bytes, (1 - share) * squares) / share);
}

const SizeCoverage& CountedPartitions::update(const Sight& sight, BucketMap& map) {
  Inputs inputs{sight.self.boot, sight.ring.digest(), sight.is_complete};
  const bool is_settled = sight.wholeness.incomplete() == 0 && map.table().unbuilt() == 0;
  if (is_settled && inputs_ == inputs) return coverage_;
  inputs_ = is_settled ? std::optional(std::move(inputs)) : std::nullopt;

  coverage_ = {.ring_partitions = sight.ring.partitions()};
  for (Partition partition = 0; partition < coverage_.ring_partitions; ++partition) {
    const Counted role = role_in(partition, sight);
    const bool is_built = map.table().is_built(partition);
    map.set_counted(partition, role);
    if (role == Counted::kNot) continue;
    ++(is_built ? coverage_.counted : coverage_.unbuilt);
    if (role != Counted::kAsFirstOwner || !is_built) continue;
    ++coverage_.first_owned;
    coverage_.first_owned_checksum += checksum_of_partition(partition);
  }
  return coverage_;
}

}  // namespace ringkv
