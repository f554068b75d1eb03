// The cursor of SCAN is the top 53 bits of the next token, because some clients parse it as a double.
//
// A page ends only between two such prefixes. So a cursor holds no state, works at any node and across ring
// changes, and no key comes twice.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/ring/token.h"
#include "ringkv/store.h"

namespace ringkv {

inline constexpr int kScanCursorBits = 53;

// Returns ScanOptions::after for a scan that begins at the cursor.
std::string scan_position_of(uint64_t cursor);

// `page` holds all that a scan of the bucket has found since `cursor`. This removes the entries that belong
// to the next page, and returns that page's cursor, or 0 at the end. It returns nothing and leaves the page
// alone if the scan must go on, because it has not left the prefix `cursor` yet.
std::optional<uint64_t> end_scan_page(ScanPage& page, uint64_t cursor, std::string_view bucket,
                                      TokenFunction token);

}  // namespace ringkv
