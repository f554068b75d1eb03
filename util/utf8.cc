#include "util/utf8.h"

#include <boost/locale/utf.hpp>

namespace ringkv {

size_t utf8_length(std::string_view bytes) {
  namespace utf = boost::locale::utf;
  const char* const end = bytes.data() + bytes.size();
  const char* next = bytes.data();
  while (next != end) {
    // Most text is ASCII, which is quicker to skip than to decode.
    if (static_cast<unsigned char>(*next) < 0x80) {
      ++next;
      continue;
    }
    const char* const character = next;
    const utf::code_point code = utf::utf_traits<char>::decode(next, end);
    if (code == utf::illegal || code == utf::incomplete) return static_cast<size_t>(character - bytes.data());
  }
  return bytes.size();
}

}  // namespace ringkv
