// Finds out from the sweeper's entries where a bucket may have values that have expired and are not erased
// yet. It reads no record, and blocks on the disk.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/ring/token.h"
#include "ringkv/status.h"
#include "storage/engine/engine.h"

namespace ringkv {

struct ExpirySearch {
  uint64_t from_ms = 0;  // The queue of expiries has no earlier entry.
  uint64_t now_ms = 0;
  size_t entries_max = 20'000;  // of all buckets, in the queue and again in the waiting list
};

struct ExpiredKeys {
  std::vector<Token> tokens = {};  // They may repeat, and may be those of other transient records.
  bool is_complete = false;        // False if there are too many entries, so that any key may have expired.
};

Result<ExpiredKeys> find_expired_keys(Engine& engine, std::string_view bucket, const ExpirySearch& search);

}  // namespace ringkv
