#include "util/base64.h"

#include <algorithm>

#include "ringkv/text.h"

namespace ringkv {

std::optional<std::string> from_any_base64(std::string_view text) {
  std::string standard(text);
  for (char& digit : standard) {
    if (digit == '-') digit = '+';
    if (digit == '_') digit = '/';
  }
  standard.append((4 - standard.size() % 4) % 4, '=');
  return from_base64(standard);
}

std::string url_safe_base64(std::string_view bytes) {
  std::string text = base64(bytes);
  std::replace(text.begin(), text.end(), '+', '-');
  std::replace(text.begin(), text.end(), '/', '_');
  std::erase(text, '=');
  return text;
}

}  // namespace ringkv
