// Removes keys and tokens from a message, for readers who must not see them.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

namespace ringkv {

// Hides the keys that a message quotes with display_key(). A key may contain quotes itself, so this hides
// everything up to the last quote that is not an apostrophe within a word.
inline std::string without_keys(std::string message) {
  size_t begin = std::string::npos;
  for (const std::string_view lead : {"key '", "record under '", "record at '"}) {
    if (const size_t at = message.find(lead); at != std::string::npos)
      begin = std::min(begin, at + lead.size() - 1);
  }
  if (begin == std::string::npos) return message;
  size_t end = message.size();
  for (size_t at = begin + 1; at + 1 < message.size(); ++at) {
    if (message[at] == '\'' && (message[at + 1] < 'a' || message[at + 1] > 'z')) end = at + 1;
  }
  if (message.back() == '\'') end = message.size();
  return message.replace(begin, end - begin, "(hidden)");
}

// Hides API tokens and join tokens, which a user may have given in place of a name.
inline std::string without_tokens(std::string text) {
  for (const std::string_view lead : {"rkt1.", "rkj1."}) {
    for (size_t at = text.find(lead); at != std::string::npos; at = text.find(lead, at + 1)) {
      const size_t begin = at + lead.size();
      text.replace(begin, text.find_first_not_of("0123456789abcdef.", begin) - begin, "(hidden)");
    }
  }
  return text;
}

}  // namespace ringkv
