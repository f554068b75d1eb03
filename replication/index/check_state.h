// A member stores which of its indexes are built, and how far the check has come. These functions are pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace ringkv {

inline constexpr std::string_view kIndexStateKey = "indexes";  // in Family::kMeta

// A check walks the records for missing entries, and then the entries for stray ones.
enum class CheckWalk : uint8_t { kNone = 0, kEntries = 1, kRecords = 2 };

struct IndexCounts {
  uint64_t keys = 0;
  uint64_t skipped = 0;
  std::string skipped_key = {};  // one of those, as display_key() quotes it
  std::string why_skipped = {};

  void add(const IndexCounts& more);

  friend bool operator==(const IndexCounts&, const IndexCounts&) = default;
};

struct CheckState {
  std::map<uint64_t, IndexCounts> counting;  // It has the id of every index, with the counts of this walk.
  std::map<uint64_t, IndexCounts> ready;     // It has the built indexes, with the counts of the last walk.
  CheckWalk walk = CheckWalk::kNone;
  std::string position;               // The walk goes on at this key.
  CheckWalk then = CheckWalk::kNone;  // Another check follows, and begins with this walk.
  uint64_t checked_ms = 0;            // The last walk of the records ended at this time.

  friend bool operator==(const CheckState&, const CheckState&) = default;
};

std::string encode_check_state(const CheckState& state);
// Damaged bytes give the empty state, so that every index is built again.
CheckState decode_check_state(std::string_view bytes);

}  // namespace ringkv
