// The parts of the ring in which a walk has to look for records, and the cursor that visits only those.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "base/ring/token.h"
#include "storage/engine/engine.h"

namespace ringkv {

// Both ends are included.
struct TokenRange {
  Token first = 0;
  Token last = 0;

  friend bool operator==(const TokenRange&, const TokenRange&) = default;
};

// The ranges are in ascending order, and don't touch each other.
using TokenRanges = std::vector<TokenRange>;

inline constexpr TokenRange kAllTokens{0, ~Token{0}};

TokenRange tokens_of_partition(Partition partition, uint32_t partitions);

// The range must not begin before the last one does.
void append_range(TokenRange range, TokenRanges& ranges);

bool contains_token(const TokenRanges& ranges, Token token);

TokenRanges intersection(const TokenRanges& one, const TokenRanges& other);

TokenRanges union_of(const TokenRanges& one, const TokenRanges& other);

// Widens each range to the Merkle leaves that it touches.
TokenRanges whole_leaves(const TokenRanges& ranges, uint32_t partitions);

// Returns a forward cursor over the records in [lower, upper) whose tokens lie in the ranges. It shows the
// records of all buckets. `ranges` must outlive it. It may wait for the disk.
std::unique_ptr<Cursor> seek_records(Engine& engine, const TokenRanges& ranges, std::string_view lower,
                                     std::string_view upper, Caching caching = Caching::kOff);

}  // namespace ringkv
