#include "tools/formats/encoding.h"

#include <array>
#include <bit>
#include <cstdint>
#include <utility>

namespace ringkv::tools {
namespace {

// The decoders are our own, because glibc's iconv loads them as shared libraries, which a static program
// can't.
struct Character {
  size_t length = 0;             // in the input; 0 if the input ends before the character does
  std::optional<char32_t> code;  // empty if the bytes are invalid
};
using Decoder = Character (*)(std::string_view bytes);

template <std::endian Order>
char32_t code_unit(std::string_view bytes) {
  char32_t unit = 0;
  for (size_t i = 0; i < bytes.size(); ++i)
    unit = unit << 8 | static_cast<uint8_t>(bytes[Order == std::endian::big ? i : bytes.size() - 1 - i]);
  return unit;
}

bool is_surrogate(char32_t unit) { return unit >= 0xd800 && unit <= 0xdfff; }

template <std::endian Order>
Character decode_utf16(std::string_view bytes) {
  if (bytes.size() < 2) return {};
  const char32_t first = code_unit<Order>(bytes.substr(0, 2));
  if (!is_surrogate(first)) return {2, first};
  if (first >= 0xdc00) return {2, std::nullopt};
  if (bytes.size() < 4) return {};
  const char32_t second = code_unit<Order>(bytes.substr(2, 2));
  if (second < 0xdc00 || second > 0xdfff) return {4, std::nullopt};
  return {4, static_cast<char32_t>(0x10000 + ((first - 0xd800) << 10) + (second - 0xdc00))};
}

template <std::endian Order>
Character decode_utf32(std::string_view bytes) {
  if (bytes.size() < 4) return {};
  const char32_t code = code_unit<Order>(bytes.substr(0, 4));
  if (is_surrogate(code) || code > 0x10ffff) return {4, std::nullopt};
  return {4, code};
}

Character decode_windows_1252(std::string_view bytes) {
  // The other bytes are their own code points. Five of these are unassigned.
  static constexpr std::array<char32_t, 32> kFrom0x80 = {
      0x20ac, 0,      0x201a, 0x0192, 0x201e, 0x2026, 0x2020, 0x2021, 0x02c6, 0x2030, 0x0160,
      0x2039, 0x0152, 0,      0x017d, 0,      0,      0x2018, 0x2019, 0x201c, 0x201d, 0x2022,
      0x2013, 0x2014, 0x02dc, 0x2122, 0x0161, 0x203a, 0x0153, 0,      0x017e, 0x0178};
  if (bytes.empty()) return {};
  const char32_t byte = static_cast<uint8_t>(bytes[0]);
  if (byte < 0x80 || byte >= 0xa0) return {1, byte};
  if (kFrom0x80[byte - 0x80] == 0) return {1, std::nullopt};
  return {1, kFrom0x80[byte - 0x80]};
}

void append_as_utf8(char32_t code, std::string& out) {
  static constexpr std::array<char32_t, 4> kLeads = {0, 0xc0, 0xe0, 0xf0};
  int following = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  out += static_cast<char>(kLeads[following] | code >> (6 * following));
  while (following-- > 0) out += static_cast<char>(0x80 | (code >> (6 * following) & 0x3f));
}

class DecodingSource final : public Source {
 public:
  DecodingSource(std::unique_ptr<Source> encoded, Decoder decoder, std::string encoding)
      : encoded_(std::move(encoded)), decoder_(decoder), encoding_(std::move(encoding)) {}

  Status read(std::string& out) override {
    const size_t kept = out.size();
    while (out.size() == kept) {
      const size_t unfinished = input_.size();
      if (Status status = encoded_->read(input_); !status.ok()) return status;
      if (input_.empty()) return {};
      if (input_.size() == unfinished)
        return invalid_argument("it ends in the middle of a " + encoding_ +
                                " character, so it may be cut off");
      if (Status status = convert_into(out); !status.ok()) return status;
    }
    return {};
  }

 private:
  // An unfinished character stays in `input_`.
  Status convert_into(std::string& out) {
    std::string_view rest = input_;
    Character next = decoder_(rest);
    for (; next.code; next = decoder_(rest)) {
      append_as_utf8(*next.code, out);
      rest.remove_prefix(next.length);
    }
    input_.erase(0, input_.size() - rest.size());
    if (next.length == 0) return {};
    return invalid_argument("it has bytes that aren't " + encoding_ + "; check --encoding");
  }

  const std::unique_ptr<Source> encoded_;
  const Decoder decoder_;
  const std::string encoding_;
  std::string input_;
};

struct Marked {
  std::string_view mark;
  const char* encoding;
  Decoder decoder = nullptr;  // UTF-8 needs none
};

Marked encoding_of(std::string_view start, std::optional<Encoding> given) {
  using namespace std::string_view_literals;
  constexpr std::array<Marked, 5> kMarks = {
      {{kUtf8Mark, "UTF-8"},
       {"\xff\xfe\0\0"sv, "UTF-32LE", decode_utf32<std::endian::little>},
       {"\0\0\xfe\xff"sv, "UTF-32BE", decode_utf32<std::endian::big>},
       {"\xff\xfe", "UTF-16LE", decode_utf16<std::endian::little>},
       {"\xfe\xff", "UTF-16BE", decode_utf16<std::endian::big>}}};
  for (const Marked& marked : kMarks) {
    if (start.starts_with(marked.mark)) return marked;
  }
  if (given == Encoding::kWindows1252) return {"", "windows-1252", decode_windows_1252};
  if (given == Encoding::kUtf8) return {"", "UTF-8"};
  // Without a mark, UTF-16 shows in the zero byte beside each ASCII character.
  const auto is_ascii_at = [start](size_t at) {
    return start.size() == 4 && start[at ^ 1] == '\0' && static_cast<uint8_t>(start[at]) >= '\t';
  };
  if (is_ascii_at(1) && is_ascii_at(3)) return {"", "UTF-16BE", decode_utf16<std::endian::big>};
  if ((is_ascii_at(0) && is_ascii_at(2)) || given == Encoding::kUtf16)
    return {"", "UTF-16LE", decode_utf16<std::endian::little>};
  return {"", "UTF-8"};
}

}  // namespace

Result<DecodedText> decode_text(std::unique_ptr<ByteStream> bytes, std::optional<Encoding> given) {
  const Marked found = encoding_of(bytes->peek(4), given);
  const std::string name = found.encoding;
  bytes->skip(found.mark.size());
  if (found.decoder != nullptr)
    bytes =
        std::make_unique<ByteStream>(std::make_unique<DecodingSource>(std::move(bytes), found.decoder, name));
  return DecodedText{std::move(bytes), name};
}

}  // namespace ringkv::tools
