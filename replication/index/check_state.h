// A member stores which of its indexes are built, and how far the check has come. These functions are pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.h"

namespace ringkv {

inline constexpr std::string_view kIndexStateKey = "indexes";  // in Family::kMeta

// A check walks the records for missing entries, and then the entries for stray ones. While it computes
// its sums (entry_sums.h), the saved state is the beginning of kRecords.
enum class CheckWalk : uint8_t { kNone = 0, kEntries = 1, kRecords = 2 };

struct IndexCounts {
  uint64_t keys = 0;
  uint64_t skipped = 0;
  std::string skipped_key = {};  // one of those, as display_key() quotes it; it may be empty
  std::string why_skipped = {};

  friend bool operator==(const IndexCounts&, const IndexCounts&) = default;
};

void write_index_counts(const IndexCounts& counts, ByteWriter& out);
IndexCounts read_index_counts(ByteReader& in);

struct CheckState {
  std::map<uint64_t, IndexCounts> ready;  // It has the built indexes, with their counts when it was saved.
  CheckWalk walk = CheckWalk::kNone;
  std::string position;               // The walk goes on at this key.
  CheckWalk then = CheckWalk::kNone;  // Another check follows, and begins with this walk.
  uint64_t checked_ms = 0;            // The last walk of the records ended at this time.

  friend bool operator==(const CheckState&, const CheckState&) = default;
};

std::string encode_check_state(const CheckState& state);
// Damaged bytes give nothing, so that every index is built again.
std::optional<CheckState> decode_check_state(std::string_view bytes);

}  // namespace ringkv
