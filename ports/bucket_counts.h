// Counts clients' requests by bucket in a fixed number of slots. Only a bucket of the ring gets a slot, and
// it keeps that slot until it is dropped. One more slot takes the requests for all other names.
//
// All calls happen on the loop thread.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/ring/ring_description.h"
#include "base/statistics/metrics.h"
#include "base/time.h"

namespace ringkv {

// No bucket can have these labels as its name. Prometheus would take an empty label for an absent one.
inline constexpr std::string_view kOtherBucketsLabel = "(other)";
inline std::string bucket_label(std::string_view name) {
  return std::string(name.empty() ? "(default)" : name);
}

class BucketCounts {
 public:
  static constexpr size_t kBucketsWithSlotMax = 48;
  static constexpr size_t kSlots = kBucketsWithSlotMax + 1;
  static constexpr size_t kOtherSlot = 0;
  static constexpr std::chrono::seconds kRateInterval{5};

  enum Figure : uint8_t { kReads, kWrites, kErrors, kFigures };
  using Rates = std::array<double, kFigures>;  // per second

  // Call with each new ring.
  void set_buckets(const std::vector<BucketDescription>& buckets);
  void on_tick(Time now);

  size_t slot_of(std::string_view bucket) const {
    const auto found = slots_by_name_.find(bucket);
    return found == slots_by_name_.end() ? kOtherSlot : found->second;
  }
  void count(size_t slot, Figure figure) { ++slots_[slot].counts[figure]; }

  // Returns the rates of the last complete interval.
  const Rates& rates(size_t slot) const { return slots_[slot].rates; }
  void add_to(Metrics& metrics) const;

 private:
  struct Slot {
    bool is_taken = false;
    std::string name = {};
    uint64_t generation = 0;
    std::array<uint64_t, kFigures> counts = {};
    std::array<uint64_t, kFigures> counts_before_interval = {};
    Rates rates = {};
  };

  std::array<Slot, kSlots> slots_ = {Slot{.is_taken = true, .name = std::string(kOtherBucketsLabel)}};
  std::map<std::string, size_t, std::less<>> slots_by_name_;
  Time interval_began_at_ = {};
};

}  // namespace ringkv
