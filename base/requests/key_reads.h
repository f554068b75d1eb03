// Reads that a port hands to its node by a direct call. They never travel, so they have no encoding.
#pragma once

#include <span>
#include <string_view>

#include "ringkv/update.h"

namespace ringkv {

struct KeyOperation {
  std::string_view key;
  Operation operation;
};

// Each operation only reads, and sees the join of its key's siblings.
struct KeyReads {
  std::string_view bucket;
  std::span<const KeyOperation> reads;
  bool counts_as_exists = false;  // The statistics count the reads as `exists` instead of `get`.
};

}  // namespace ringkv
