#include "ports/redis/scan_cursor.h"

#include "ringkv/text.h"
#include "storage/record/storage_key.h"

namespace ringkv {
namespace {

constexpr int kDroppedTokenBits = 64 - kScanCursorBits;

}  // namespace

// The bytes of a token alone come before every storage key that has this token.
std::string scan_position_of(uint64_t cursor) {
  if (cursor == 0) return {};
  return base64(storage_key(cursor << kDroppedTokenBits, "", "").substr(0, sizeof(Token)));
}

std::optional<uint64_t> end_scan_page(ScanPage& page, uint64_t cursor, std::string_view bucket,
                                      TokenFunction token) {
  if (page.after.empty()) return 0;
  const uint64_t next = token_at(from_base64(page.after).value_or("")) >> kDroppedTokenBits;
  if (next <= cursor) return std::nullopt;
  while (!page.entries.empty() &&
         token(group_digest_of(bucket, page.entries.back().key, Separator())) >> kDroppedTokenBits >= next)
    page.entries.pop_back();
  return next;
}

}  // namespace ringkv
