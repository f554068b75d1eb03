// Checks that bytes are valid UTF-8.
#pragma once

#include <cstddef>
#include <string_view>

namespace ringkv {

// Returns the length of the longest beginning that is valid UTF-8.
size_t utf8_length(std::string_view bytes);
inline bool is_utf8(std::string_view bytes) { return utf8_length(bytes) == bytes.size(); }

}  // namespace ringkv
