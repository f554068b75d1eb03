// Helpers for text that a person typed, where letter case and surrounding blanks carry no meaning.
#pragma once

#include <string>
#include <string_view>

namespace ringkv::tools {

// Changes ASCII letters only.
std::string lower_case(std::string_view text);

// Removes blanks, tabs and line ends from both ends.
std::string_view without_blanks(std::string_view text);

// Applies both, so that a word such as " INFO" can be compared with "info".
inline std::string keyword_of(std::string_view text) { return lower_case(without_blanks(text)); }

}  // namespace ringkv::tools
