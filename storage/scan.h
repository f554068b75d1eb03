// One bounded step of a walk over a store's records, partition by partition, in the order of their storage
// keys or against it. Blocks on the disk: for a read worker.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/byte_arena.h"
#include "base/requests/scan_selection.h"
#include "base/ring/token.h"
#include "ringkv/status.h"
#include "storage/buckets/token_ranges.h"
#include "storage/engine/engine.h"
#include "storage/expiry/expired_keys.h"
#include "storage/merkle/leaf_sums.h"
#include "storage/record/record.h"
#include "storage/scan_bounds.h"

namespace ringkv {

struct ScanStep {
  std::string bucket;
  std::string prefix;
  std::string after;                  // storage key of the last record seen; empty: from the start
  std::vector<Partition> partitions;  // in order; records of others aren't looked at
  uint32_t ring_partitions = 0;
  size_t records_max = 0;  // of the answer
  bool values = false;     // false: they are left out of the records, which still tell who lives
  // Adds up each leaf that the step touches, reading beyond both of its ends as far as that needs.
  bool sum_leaves = false;
  ScanBounds bounds = {};
  bool whole_intents = false;  // A record with an intent stays whole, even without `values`.
  // All records of the bucket lie in these. They must be whole leaves for `sum_leaves`. A step in reverse
  // ignores them.
  TokenRanges ranges = {kAllTokens};
  size_t records_needed = 0;  // If not zero, a step with large records ends after so many.
  SharedSelection selection = {};
  // A comparison judges only these tokens, because the others are known to be equal. They include `ranges`.
  TokenRanges compared = {};
  // With this, the step walks no records, and only looks for the bucket's expired keys.
  std::optional<ExpirySearch> expiries = {};

  bool compares() const { return selection && selection->compares(); }
  bool reads_all_buckets() const { return selection && selection->all_buckets; }
};

// The views point into the arena of the slice.
struct ScanRecord {
  std::string_view storage_key;
  std::string_view bytes;  // encoded
  bool stripped = false;   // its context must be filled before it leaves the node
};

struct ScanSlice {
  std::vector<ScanRecord> records;  // deleted and expired ones too: they replace what others hold
  std::string last;                 // storage key of the last record looked at
  bool at_end = false;              // there is none behind it in these partitions and bounds
  LeafSums sums;
  std::vector<Token> changed = {};  // what a comparison has found up to `last`, in order
  uint64_t records_seen = 0;
  uint64_t bytes_seen = 0;
  ExpiredKeys expired = {};  // only for ScanStep::expiries
  ByteArena arena = {};
};

// A comparison never ends within a token. These are the tokens that the step has yet to compare.
std::optional<TokenRange> tokens_left(const ScanStep& step);

// Ends after records_max records, about 1 MiB of answer, or 20,000 records or 16 MiB looked at, whichever
// comes first, so that no step takes long, however few records match. CORRUPTION names the key of a damaged
// record.
Result<ScanSlice> scan_slice(Engine& engine, const ScanStep& step);

// The distinct live values of a record, in order of dot.
std::vector<std::string> live_values(Record record, uint64_t now_ms);

}  // namespace ringkv
