// How messages are put together; the forms of bytes in them are public, in ringkv/text.h.
#pragma once

#include <sstream>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "ringkv/text.h"

namespace ringkv {

// As a stream would write it. To make a stream costs more than a refusal may, when a node is overloaded.
template <class Part>
void append_text(const Part& part, std::string& text) {
  if constexpr (std::is_convertible_v<const Part&, std::string_view>) {
    text += std::string_view(part);
  } else if constexpr (std::is_integral_v<Part> && sizeof(Part) > 1) {
    text += std::to_string(part);
  } else {
    text += (std::ostringstream() << part).str();
  }
}

// The arguments, one after another. For messages, which are rare: the compiler moves whatever leads here out
// of the way of what is done for each request.
template <class... Args>
[[gnu::cold]] std::string cat(const Args&... args) {
  std::string text;
  (append_text(args, text), ...);
  return text;
}

}  // namespace ringkv
