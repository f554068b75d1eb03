// The messages of secondary indexes (docs/internals/indexes.md). Those between members need the feature
// `indexes`.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/time.h"
#include "ringkv/status.h"
#include "storage/scan_bounds.h"

namespace ringkv {

// A member looks at no more entries for one page.
inline constexpr uint32_t kIndexEntriesOfPageMax = 20'000;

// Asks a member for its first entries within the bounds, in the partitions that gets ask it for.
struct IndexRead {
  uint64_t request = 0;
  uint64_t index = 0;  // its id
  ScanBounds bounds = {};
  uint32_t entries_max = 0;
  Time deadline = {};
};

struct IndexReadReply {
  struct Entry {
    std::string key;
    uint8_t size_bits = 0;  // The record has fewer than 2^size_bits bytes.

    friend bool operator==(const Entry&, const Entry&) = default;
  };

  uint64_t request = 0;
  NodeId replica = {};
  Status status = {};
  std::vector<Entry> entries = {};  // in the order of the scan
  std::string last = {};            // The member has looked up to this entry. If it is empty, none is left.
};

}  // namespace ringkv
