// The numbers of INCRBYFLOAT and HINCRBYFLOAT, as Redis 7.0 reads and writes them. The locale has no effect.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace ringkv {

// Accepts decimal and hexadecimal numbers and infinity. Returns nothing for NaN, for a number that a long
// double can't hold, and for a text of 5 KiB or more.
std::optional<long double> resp_float_from(std::string_view text);
// Writes at most 17 decimal places, and no exponent. The number must be finite.
std::string resp_float_text(long double number);

}  // namespace ringkv
