// Tells whether JSON can show a hash or set exactly.
#pragma once

#include <algorithm>
#include <vector>

#include "ringkv/update.h"
#include "util/utf8.h"

namespace ringkv {

inline bool has_only_utf8(const std::vector<ValueEntry>& entries) {
  return std::all_of(entries.begin(), entries.end(),
                     [](const ValueEntry& entry) { return is_utf8(entry.name) && is_utf8(entry.value); });
}

}  // namespace ringkv
