// The cursor of SCAN is the top 53 bits of the next token, because some clients parse it as a double.
//
// A page never ends between two tokens that share these 53 bits. A cursor therefore needs no state on the
// server, and works at any node and across ring changes. No key is returned twice.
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

// `page` holds everything that a scan of the bucket has found since `cursor`. This function removes the
// entries that belong to the next page, and returns that page's cursor, or 0 at the end. If the scan has not
// passed the token prefix `cursor` yet, it must continue. The function then returns nothing and leaves `page`
// unchanged.
std::optional<uint64_t> end_scan_page(ScanPage& page, uint64_t cursor, std::string_view bucket,
                                      TokenFunction token);

}  // namespace ringkv
