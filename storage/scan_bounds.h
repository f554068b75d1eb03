// The part of the storage keys that a scan covers, and its direction. Only scans of ordered buckets go in
// reverse. They and the exports with a ScanSelection have bounds.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "storage/record/storage_key.h"

namespace ringkv {

struct ScanBounds {
  std::string lower = {};  // included; empty: no bound
  std::string upper = {};  // excluded; empty: no bound
  bool reverse = false;

  bool contains(std::string_view key) const { return key >= lower && (upper.empty() || key < upper); }

  // Whether the scan comes to `one` before it comes to `other`.
  bool precedes(std::string_view one, std::string_view other) const {
    return reverse ? other < one : one < other;
  }

  // Whether a scan that has reached `position` has yet to come to `key`. An empty position is the start.
  bool is_ahead(std::string_view key, std::string_view position) const {
    return !key.empty() && contains(key) && (position.empty() || precedes(position, key));
  }

  // The token that all keys within the bounds share, as those of a group do.
  std::optional<Token> only_token() const {
    if (upper.empty() || token_at(lower) != token_at(upper)) return std::nullopt;
    return token_at(lower);
  }

  friend bool operator==(const ScanBounds&, const ScanBounds&) = default;
};

}  // namespace ringkv
