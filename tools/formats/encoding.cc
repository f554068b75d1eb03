#include "tools/formats/encoding.h"

#include <iconv.h>

#include <array>
#include <cerrno>
#include <cstdint>
#include <utility>

namespace ringkv::tools {
namespace {

// The length of the UTF-8 character at the start, or 0. The ranges are those of RFC 3629, section 4.
size_t character_length(std::string_view bytes) {
  const auto lead = static_cast<uint8_t>(bytes[0]);
  if (lead < 0x80) return 1;
  const size_t length = lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
  if (lead < 0xc2 || lead > 0xf4 || bytes.size() < length) return 0;
  const auto second = static_cast<uint8_t>(bytes[1]);
  if ((lead == 0xe0 && second < 0xa0) || (lead == 0xed && second > 0x9f) || (lead == 0xf0 && second < 0x90) ||
      (lead == 0xf4 && second > 0x8f))
    return 0;
  for (size_t i = 1; i < length; ++i) {
    if ((static_cast<uint8_t>(bytes[i]) & 0xc0) != 0x80) return 0;
  }
  return length;
}

class IconvSource final : public Source {
 public:
  IconvSource(std::unique_ptr<Source> encoded, iconv_t converter, std::string encoding)
      : encoded_(std::move(encoded)), converter_(converter), encoding_(std::move(encoding)) {}
  ~IconvSource() override { iconv_close(converter_); }
  IconvSource(const IconvSource&) = delete;
  IconvSource& operator=(const IconvSource&) = delete;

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
    const size_t kept = out.size();
    size_t input_left = input_.size();
    size_t room = 3 * input_left;  // One byte of windows-1252 can take three in UTF-8.
    out.resize(kept + room);
    char* from = input_.data();
    char* to = out.data() + kept;
    const bool is_invalid =
        iconv(converter_, &from, &input_left, &to, &room) == static_cast<size_t>(-1) && errno == EILSEQ;
    out.resize(out.size() - room);
    input_.erase(0, input_.size() - input_left);
    return is_invalid ? invalid_argument("it has bytes that aren't " + encoding_ + "; check --encoding")
                      : Status();
  }

  const std::unique_ptr<Source> encoded_;
  iconv_t converter_;
  const std::string encoding_;
  std::string input_;
};

struct Marked {
  std::string_view mark;
  const char* encoding;
};

Marked encoding_of(std::string_view start, std::optional<Encoding> given) {
  using namespace std::string_view_literals;
  constexpr std::array<Marked, 5> kMarks = {{{kUtf8Mark, "UTF-8"},
                                             {"\xff\xfe\0\0"sv, "UTF-32LE"},
                                             {"\0\0\xfe\xff"sv, "UTF-32BE"},
                                             {"\xff\xfe", "UTF-16LE"},
                                             {"\xfe\xff", "UTF-16BE"}}};
  for (const Marked& marked : kMarks) {
    if (start.starts_with(marked.mark)) return marked;
  }
  if (given == Encoding::kWindows1252) return {"", "windows-1252"};
  if (given == Encoding::kUtf8) return {"", "UTF-8"};
  // Without a mark, UTF-16 shows in the zero byte beside each ASCII character.
  const auto is_ascii_at = [start](size_t at) {
    return start.size() == 4 && start[at ^ 1] == '\0' && static_cast<uint8_t>(start[at]) >= '\t';
  };
  if (is_ascii_at(1) && is_ascii_at(3)) return {"", "UTF-16BE"};
  if ((is_ascii_at(0) && is_ascii_at(2)) || given == Encoding::kUtf16) return {"", "UTF-16LE"};
  return {"", "UTF-8"};
}

}  // namespace

size_t utf8_length(std::string_view bytes) {
  size_t valid = 0;
  while (valid < bytes.size()) {
    const size_t length = character_length(bytes.substr(valid));
    if (length == 0) break;
    valid += length;
  }
  return valid;
}

Result<DecodedText> decode_text(std::unique_ptr<ByteStream> bytes, std::optional<Encoding> given) {
  const Marked found = encoding_of(bytes->peek(4), given);
  const std::string name = found.encoding;
  bytes->skip(found.mark.size());
  if (name == "UTF-8") return DecodedText{std::move(bytes), name};
  iconv_t converter = iconv_open("UTF-8", found.encoding);
  if (reinterpret_cast<intptr_t>(converter) == -1)
    return invalid_argument("this system's iconv can't read " + name + "; save the file as UTF-8");
  auto decoder = std::make_unique<IconvSource>(std::move(bytes), converter, name);
  bytes = std::make_unique<ByteStream>(std::move(decoder));
  return DecodedText{std::move(bytes), name};
}

}  // namespace ringkv::tools
