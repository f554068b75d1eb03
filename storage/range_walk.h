// One bounded step of a walk over some leaves of one partition, or over some of its keys, whatever their
// bucket: what a round lists and sends. Blocks on the disk: for a read worker.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/ring/token.h"
#include "ringkv/status.h"
#include "storage/buckets/token_ranges.h"
#include "storage/engine/engine.h"
#include "storage/merkle/leaf_sums.h"
#include "storage/merkle/leaf_table.h"
#include "storage/record/record_codec.h"

namespace ringkv {

// The XOR of the hashes of all records in a leaf of the partition.
struct LeafHash {
  uint8_t leaf = 0;
  Hash128 hash;

  friend bool operator==(const LeafHash&, const LeafHash&) = default;
};

// What was found of such a leaf. Without a hash it is too large to be looked at as a whole.
struct LeafAnswer {
  uint8_t leaf = 0;
  std::optional<Hash128> hash;

  friend bool operator==(const LeafAnswer&, const LeafAnswer&) = default;
};

// Stands for the records in a window of a round, including those that have no live value.
struct WindowDigest {
  Hash128 hash;  // the XOR of their hashes
  uint32_t records = 0;

  friend bool operator==(const WindowDigest&, const WindowDigest&) = default;
};

struct RangeStep {
  Partition partition = 0;
  uint32_t ring_partitions = 0;
  LeafSet leaves;                         // walked in token order
  std::string after;                      // storage key of the last record seen; empty: from the start
  std::vector<std::string> storage_keys;  // not empty: exactly these instead of a walk
  // Not empty: instead of a walk, of each of these leaves (in order) the records that, added to another
  // node's leaf with this hash, make it what it is here (storage/merkle/hash_subset.h). None where that can't
  // be told.
  std::vector<LeafHash> leaves_elsewhere;
  bool records = true;  // false: heads only
  // Of the answer; a record larger than that comes alone. Who sends or takes it does nothing else meanwhile.
  size_t bytes_max = size_t{256} << 10;
  size_t leaf_records_max = 64;  // of a leaf that is looked at as a whole; at most kSubsetMax
  // Adds up each leaf that begins in this step, reading past the step's end to finish the last one.
  bool sum_leaves = false;
  std::string through = {};  // The walk ends with this storage key. If it is empty, it ends with the leaves.
  // If this counts any records, and the whole walk would find just those, the step lists nothing.
  WindowDigest known = {};
  size_t entries_max = SIZE_MAX;
  TokenRanges ranges = {kAllTokens};  // A walk sees only the records in these.
  bool is_long = false;               // The step takes four times as many records. That delays clients.
};

struct RangeEntry {
  std::string storage_key;
  RecordHead head;                            // its context as stored: it may be stripped
  std::shared_ptr<const std::string> record;  // encoded; nullptr where only heads were asked for
};

// Absent keys have no entry. A record without versions (only a context) has one.
struct RangeSlice {
  std::vector<RangeEntry> entries;
  std::string last;  // storage key of the last record looked at
  bool at_end = false;
  std::vector<LeafAnswer> answered;  // of `leaves_elsewhere`, as they are here
  LeafSet told;  // of those: the other leaf holds what is here but for the entries, and nothing else
  LeafSums sums;
  bool equal = false;  // to the step's `known`
};

// CORRUPTION names the key of a damaged record.
Result<RangeSlice> range_slice(Engine& engine, const RangeStep& step);

}  // namespace ringkv
