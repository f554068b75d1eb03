// Helpers for text that a person typed, where letter case and surrounding blanks carry no meaning.
#pragma once

#include <string>
#include <string_view>

#include "ringkv/text.h"

namespace ringkv::tools {

// Applies lower_case and without_blanks, so that a word such as " INFO" can be compared with "info".
inline std::string keyword_of(std::string_view text) { return lower_case(without_blanks(text)); }

}  // namespace ringkv::tools
