// Counts the live keys and their bytes by bucket. The store keeps no such count, so a census reads records.
// It reads all records of a small store. For a larger store, it reads a sample and scales the result by the
// exact totals of the leaves.
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <string>
#include <vector>

#include "ringkv/status.h"
#include "storage/engine/engine.h"
#include "storage/merkle/leaf_table.h"

namespace ringkv {

// A census stops when it has read this many records or bytes.
struct CensusBounds {
  uint64_t records = 200'000;
  uint64_t bytes = uint64_t{64} << 20;
};

struct CensusPlan {
  struct Range {
    std::string lower;
    std::string upper;  // empty: to the end
  };

  CensusBounds bounds;
  std::vector<Range> ranges = {};
  bool is_sample = false;  // Each range then stands for an equal part of the store.
  uint64_t records = 0;    // in the partitions that are counted
  uint64_t bytes = 0;
  // Tombstones are not in the totals, so they can end a complete count early. This sample then replaces it.
  std::vector<Range> fallback = {};
};

struct BucketCensus {
  struct Size {
    double keys = 0;
    double bytes = 0;
    double expiring_keys = 0;
  };

  // These sums tell how far an estimate of a bucket's bytes can be trusted.
  struct Evidence {
    double bytes_read = 0;  // No record counts twice.
    double sample_variance = 0;
    double group_squares = 0;  // The bytes of a group lie on a node together or not at all.
  };

  // Returns the bytes that one copy of the bucket has almost certainly. `share` is the share of all
  // partitions that were counted. The result is exact if the census has read all records of all partitions.
  double bytes_at_least(const std::string& bucket, double share) const;

  std::map<std::string, Size, std::less<>> sizes;         // by the bucket's stored name
  std::map<std::string, Evidence, std::less<>> evidence;  // has the same keys
  bool is_estimate = false;
  uint64_t first_expiry_ms = std::numeric_limits<uint64_t>::max();  // of the live values that were read
};

// This is called on the loop. `partitions` are those to count, in ascending order.
CensusPlan plan_census(const LeafTable& leaves, const std::vector<Partition>& partitions,
                       CensusBounds bounds = {});
// This is called off the loop.
Result<BucketCensus> take_census(Engine& engine, const CensusPlan& plan, uint64_t now_ms);

}  // namespace ringkv
