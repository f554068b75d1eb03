// The sizes of the pages that an iterator over a scan asks for.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "ringkv/store.h"

namespace ringkv {

// Returns the `limit` for the next page. Many callers leave after a few entries, so the first page is small.
// Each later one may be ten times as long as the one that the caller has just finished. The caller's own
// limit stays, and so does the default of an index.
inline uint32_t next_page_limit(const ScanOptions& options, size_t entries_of_last_page) {
  constexpr size_t kFirstPageEntries = 100;
  constexpr size_t kPageGrowth = 10;
  // After a page with so many entries, only the node limits the next one.
  constexpr size_t kLongPageEntries = 1'000;

  if (options.limit != 0 || !options.index.name.empty()) return options.limit;
  if (entries_of_last_page >= kLongPageEntries) return 0;
  return static_cast<uint32_t>(std::max(kFirstPageEntries, kPageGrowth * entries_of_last_page));
}

}  // namespace ringkv
