#include "ports/bucket_counts.h"

#include <algorithm>

namespace ringkv {

void BucketCounts::set_buckets(const std::vector<BucketDescription>& buckets) {
  std::erase_if(slots_by_name_, [&](const auto& named) {
    Slot& slot = slots_[named.second];
    const bool exists = std::any_of(buckets.begin(), buckets.end(), [&slot](const BucketDescription& bucket) {
      return bucket.name == slot.name && bucket.generation == slot.generation;
    });
    if (!exists) slot = {};
    return !exists;
  });
  size_t free = 0;
  for (const BucketDescription& bucket : buckets) {
    while (free < kSlots && slots_[free].is_taken) ++free;
    if (free == kSlots) return;
    if (slots_by_name_.emplace(bucket.name, free).second)
      slots_[free] = {.is_taken = true, .name = bucket.name, .generation = bucket.generation};
  }
}

void BucketCounts::on_tick(Time now) {
  if (now - interval_began_at_ < kRateInterval) return;
  const std::chrono::duration<double> interval = now - interval_began_at_;
  interval_began_at_ = now;
  for (Slot& slot : slots_) {
    for (size_t figure = 0; figure < kFigures; ++figure) {
      slot.rates[figure] =
          static_cast<double>(slot.counts[figure] - slot.counts_before_interval[figure]) / interval.count();
    }
    slot.counts_before_interval = slot.counts;
  }
}

void BucketCounts::add_to(Metrics& metrics) const {
  const auto add = [&](const std::string& name, Figure figure, std::string_view help) {
    for (const Slot& slot : slots_) {
      if (slot.is_taken)
        metrics.counter(name, slot.counts[figure], help).labels = {{"bucket", bucket_label(slot.name)}};
    }
  };
  add("ringkv_bucket_reads_total", kReads, "Gets and scans of the bucket that clients asked of this node.");
  add("ringkv_bucket_writes_total", kWrites,
      "Puts, deletes and updates in the bucket that clients asked of this node.");
  add("ringkv_bucket_errors_total", kErrors, "Reads and writes of the bucket that ended with an error.");
}

}  // namespace ringkv
