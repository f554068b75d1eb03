// Removes keys and tokens from a message, for readers who must not see them.
#pragma once

#include <algorithm>
#include <cctype>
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

// Messages quote keys and clients' input after many different words, and without_keys() knows only some of
// them. A key may contain quotes itself, so this hides everything from the first opening quote to the last
// quote.
inline std::string without_quoted_text(std::string message) {
  const auto is_letter = [&message](size_t at) {
    return at < message.size() && std::isalnum(static_cast<unsigned char>(message[at])) != 0;
  };
  size_t begin = message.find('\'');
  while (begin != std::string::npos && is_letter(begin - 1)) begin = message.find('\'', begin + 1);
  if (begin == std::string::npos) return message;
  // A quote between two letters is an apostrophe. Any other that a letter follows is never closed.
  size_t last = message.rfind('\'');
  while (last > begin && is_letter(last + 1) && is_letter(last - 1)) last = message.rfind('\'', last - 1);
  const bool is_closed = last > begin && !is_letter(last + 1);
  return message.replace(begin, is_closed ? last + 1 - begin : std::string::npos, "(hidden)");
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
