#include "base/json_surrogates.h"

#include <cstdint>

#include "base/text.h"

namespace ringkv {
namespace {

// `text` begins with an escape. Returns its UTF-16 unit, or 0 if it is of another kind.
uint64_t escaped_unit(std::string_view text) {
  return text.size() >= 6 && text.starts_with("\\u") ? from_hex(lower_case(text.substr(2, 4))).value_or(0)
                                                     : 0;
}

}  // namespace

std::string without_lone_surrogates(std::string_view json) {
  std::string mended(json);
  for (size_t at = json.find('\\'); at != std::string_view::npos; at = json.find('\\', at + 2)) {
    const uint64_t half = escaped_unit(json.substr(at)) & 0xFC00;
    if (half == 0xD800 && (escaped_unit(json.substr(at + 6)) & 0xFC00) == 0xDC00) {
      at += 6;
    } else if (half == 0xD800 || half == 0xDC00) {
      mended.replace(at + 2, 4, "fffd");
    }
  }
  return mended;
}

}  // namespace ringkv
