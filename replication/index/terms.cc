// These formats are stored:
//
//   text    its bytes, with 00 FF for each zero byte, and then 00 01
//   number  the nearest double in 8 bytes, and the rest of an integer plus 0x8000 in 2 bytes. Both are
//           big-endian. A negative double has all its bits inverted, and any other has its sign bit set.
#include "replication/index/terms.h"

#include <bit>
#include <charconv>
#include <cmath>
#include <cstdint>

#include "base/bytes.h"

namespace ringkv {
namespace {

constexpr size_t kNumberTermBytes = 10;
constexpr std::string_view kEndOfTextTerm("\0\1", 2);

struct TermNumber {
  double nearest = 0;
  int rest = 0;  // A 64-bit integer differs from its double by at most 1,024.
};

template <class Number>
std::optional<Number> whole_text_as(std::string_view text) {
  Number number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

template <class Integer>
TermNumber exactly(Integer integer) {
  __extension__ using Wider = __int128;
  const auto nearest = static_cast<double>(integer);
  return {nearest, static_cast<int>(Wider{integer} - static_cast<Wider>(nearest))};
}

std::optional<TermNumber> term_number_from(std::string_view text) {
  if (const std::optional<int64_t> integer = whole_text_as<int64_t>(text)) return exactly(*integer);
  if (const std::optional<uint64_t> integer = whole_text_as<uint64_t>(text)) return exactly(*integer);
  const std::optional<double> real = whole_text_as<double>(text);
  if (!real || !std::isfinite(*real)) return std::nullopt;
  return TermNumber{*real == 0 ? 0.0 : *real};  // -0.0 is the same number as 0.0.
}

void append_number_term(TermNumber number, std::string& out) {
  constexpr uint64_t kSign = uint64_t{1} << 63;
  const auto bits = std::bit_cast<uint64_t>(number.nearest);
  const auto rest = static_cast<unsigned>(number.rest + 0x8000);
  ByteWriter writer(out);
  writer.u64(std::byteswap((bits & kSign) != 0 ? ~bits : bits | kSign));
  writer.u8(static_cast<uint8_t>(rest >> 8));
  writer.u8(static_cast<uint8_t>(rest));
}

}  // namespace

bool append_term(const IndexField& field, std::string_view text, std::string& out) {
  if (text.size() > kIndexedValueBytesMax) return false;
  if (field.is_number) {
    const std::optional<TermNumber> number = term_number_from(text);
    if (number) append_number_term(*number, out);
    return number.has_value();
  }
  for (const char byte : text) {
    out += byte;
    if (byte == '\0') out += '\xff';
  }
  out += kEndOfTextTerm;
  return true;
}

std::optional<size_t> term_length(const IndexField& field, std::string_view bytes) {
  if (field.is_number)
    return bytes.size() < kNumberTermBytes ? std::nullopt : std::optional(kNumberTermBytes);
  const size_t end = bytes.find(kEndOfTextTerm);
  return end == std::string_view::npos ? std::nullopt : std::optional(end + kEndOfTextTerm.size());
}

}  // namespace ringkv
