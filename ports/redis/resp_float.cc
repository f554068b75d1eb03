#include "ports/redis/resp_float.h"

#include <array>
#include <cctype>
#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstddef>
#include <cstdlib>
#include <system_error>

#include "base/check.h"
#include "ports/redis/c_locale.h"

namespace ringkv {
namespace {

// The largest long double has 4,933 digits before its point.
constexpr size_t kFloatTextBytesMax = 5 * 1024 - 1;
constexpr int kFloatDecimalPlaces = 17;

}  // namespace

// std::from_chars would refuse "+1" and "0x10", which Redis accepts.
std::optional<long double> resp_float_from(std::string_view text) {
  if (text.empty() || text.size() > kFloatTextBytesMax) return std::nullopt;
  if (isspace_l(static_cast<unsigned char>(text[0]), c_locale()) != 0) return std::nullopt;
  const std::string terminated(text);
  char* end = nullptr;
  errno = 0;
  const long double number = strtold_l(terminated.c_str(), &end, c_locale());
  const bool is_out_of_range = errno == ERANGE && (std::isinf(number) || number == 0);
  if (end != terminated.c_str() + terminated.size() || is_out_of_range || std::isnan(number))
    return std::nullopt;
  return number;
}

std::string resp_float_text(long double number) {
  std::array<char, kFloatTextBytesMax> buffer{};
  const auto [end, error] = std::to_chars(buffer.data(), buffer.data() + buffer.size(), number,
                                          std::chars_format::fixed, kFloatDecimalPlaces);
  CHECK(error == std::errc());
  std::string text(buffer.data(), end);
  text.erase(text.find_last_not_of('0') + 1);
  if (text.back() == '.') text.pop_back();
  return text == "-0" ? "0" : text;
}

}  // namespace ringkv
