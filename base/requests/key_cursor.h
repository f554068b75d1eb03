// The cursor with which a scan continues behind a given key. A client can make it for any entry.
//
// The cursor of a page is a position in base64. This one has a dot, which tells the two apart.
#pragma once

#include <string>
#include <string_view>

#include "base/text.h"

namespace ringkv {

inline constexpr std::string_view kKeyCursorMark = "key.";

inline std::string cursor_behind_key(std::string_view key) {
  return std::string(kKeyCursorMark) + base64(key);
}

}  // namespace ringkv
