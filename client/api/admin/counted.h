// A number with its noun, for messages.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/text.h"

namespace ringkv {

// "1 hint", "2 hints".
inline std::string counted(uint64_t count, std::string_view noun) {
  return cat(count, " ", noun, count == 1 ? "" : "s");
}

}  // namespace ringkv
