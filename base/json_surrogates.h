// Prepares JSON text for the parser. This function is pure.
#pragma once

#include <string>
#include <string_view>

namespace ringkv {

// JSON allows the escape of half a surrogate pair, and JavaScript writes one for a string that was cut within
// a character. The parser refuses it, so it becomes U+FFFD.
std::string without_lone_surrogates(std::string_view json);

}  // namespace ringkv
