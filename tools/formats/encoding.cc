#include "tools/formats/encoding.h"

#include <unicode/ucnv.h>

#include <array>
#include <cstdint>
#include <span>
#include <utility>

#include "ringkv/text.h"

namespace ringkv::tools {
namespace {

using Converter = icu::LocalUConverterPointer;

// The converter stops at invalid input, which ICU would otherwise replace.
Result<Converter> open_converter(const std::string& name) {
  UErrorCode error = U_ZERO_ERROR;
  Converter converter(ucnv_open(name.c_str(), &error));
  ucnv_setToUCallBack(converter.getAlias(), UCNV_TO_U_CALLBACK_STOP, nullptr, nullptr, nullptr, &error);
  ucnv_setFromUCallBack(converter.getAlias(), UCNV_FROM_U_CALLBACK_STOP, nullptr, nullptr, nullptr, &error);
  if (name.empty() || U_FAILURE(error)) {
    return invalid_argument(display_key(name) +
                            " is not a known encoding; give a name such as utf-8, utf-16le, windows-1252, "
                            "latin1, shift_jis, gbk or koi8-r");
  }
  return converter;
}

// ICU takes shift_jis, cp850 and some others from IBM's tables, which exchange three control characters.
bool exchanges_controls(UConverter* converter) {
  UChar of_delete = 0;
  UErrorCode error = U_ZERO_ERROR;
  ucnv_toUChars(converter, &of_delete, 1, "\x7f", 1, &error);
  ucnv_reset(converter);
  return U_SUCCESS(error) && of_delete == 0x1a;
}

void restore_controls(std::span<char> utf8) {
  for (char& byte : utf8) {
    if (byte == '\x1a') {
      byte = '\x7f';
    } else if (byte == '\x1c') {
      byte = '\x1a';
    } else if (byte == '\x7f') {
      byte = '\x1c';
    }
  }
}

class DecodingSource final : public Source {
 public:
  DecodingSource(std::unique_ptr<Source> encoded, std::string encoding, Converter from, Converter to)
      : encoded_(std::move(encoded)),
        encoding_(std::move(encoding)),
        from_(std::move(from)),
        to_(std::move(to)),
        exchanges_controls_(exchanges_controls(from_.getAlias())) {}

  Status read(std::string& out) override {
    const size_t kept = out.size();
    while (out.size() == kept && !has_ended_) {
      std::string input;
      if (Status status = encoded_->read(input); !status.ok()) return status;
      has_ended_ = input.empty();
      const UErrorCode error = convert(input, out);
      if (exchanges_controls_) restore_controls(std::span(out).subspan(kept));
      count_lines(std::string_view(out).substr(kept));
      if (U_SUCCESS(error)) continue;
      // The whole piece is dropped, so a wrong encoding usually fails before anything is stored.
      out.resize(kept);
      count_lines(std::u16string_view(pivot_read_, pivot_written_));
      return failure_of(error);
    }
    return {};
  }

 private:
  // ICU keeps an unfinished character for the next call.
  UErrorCode convert(std::string_view input, std::string& out) {
    const char* next = input.data();
    UErrorCode error = U_ZERO_ERROR;
    do {
      const size_t kept = out.size();
      out.resize(kept + kChunkBytes);
      char* written = out.data() + kept;
      error = U_ZERO_ERROR;
      ucnv_convertEx(to_.getAlias(), from_.getAlias(), &written, written + kChunkBytes, &next,
                     input.data() + input.size(), pivot_.data(), &pivot_read_, &pivot_written_,
                     pivot_.data() + pivot_.size(), /*reset=*/false, /*flush=*/has_ended_, &error);
      out.resize(static_cast<size_t>(written - out.data()));
    } while (error == U_BUFFER_OVERFLOW_ERROR);
    return error;
  }

  template <class Text>
  void count_lines(Text text) {
    for (const auto unit : text) {
      if (unit == '\r' || (unit == '\n' && !after_carriage_return_)) ++line_;
      after_carriage_return_ = unit == '\r';
    }
  }

  Status failure_of(UErrorCode error) const {
    const std::string line = "line " + std::to_string(line_);
    if (error == U_TRUNCATED_CHAR_FOUND) {
      return invalid_argument(line + " ends in the middle of a " + encoding_ +
                              " character; the file may be cut off, or need another --encoding");
    }
    return invalid_argument(line + " has bytes that aren't " + encoding_ + "; check --encoding");
  }

  const std::unique_ptr<Source> encoded_;
  const std::string encoding_;
  const Converter from_;
  const Converter to_;
  const bool exchanges_controls_;

  // ICU converts by way of UTF-16. After an error, the last text before the invalid bytes is still here.
  std::array<UChar, 1024> pivot_{};
  UChar* pivot_read_ = pivot_.data();
  UChar* pivot_written_ = pivot_.data();
  bool has_ended_ = false;

  uint64_t line_ = 1;
  bool after_carriage_return_ = false;
};

// Skips the byte order mark, if there is one, and returns the encoding that it stands for.
std::optional<std::string> take_mark(ByteStream& bytes) {
  const std::string_view start = bytes.peek(4);
  int32_t length = 0;
  UErrorCode error = U_ZERO_ERROR;
  const char* name =
      ucnv_detectUnicodeSignature(start.data(), static_cast<int32_t>(start.size()), &length, &error);
  // ICU knows further marks, which can be ordinary text. A key in base64 may begin with that of UTF-7.
  const std::string_view found = name == nullptr ? "" : name;
  if (found != "UTF-8" && !found.starts_with("UTF-16") && !found.starts_with("UTF-32")) return std::nullopt;
  bytes.skip(static_cast<size_t>(length));
  return name;
}

}  // namespace

Result<std::string> parse_encoding(std::string_view name) {
  const Result<Converter> converter = open_converter(std::string(name));
  if (!converter.ok()) return converter.status();
  return std::string(name);
}

Result<DecodedText> decode_text(std::unique_ptr<ByteStream> bytes, const std::optional<std::string>& given) {
  std::string name = take_mark(*bytes).value_or(given.value_or("UTF-8"));
  // Without a mark, ICU would take UTF-16 as big-endian. Windows and iconv write little-endian.
  if (ucnv_compareNames(name.c_str(), "UTF-16") == 0) name = "UTF-16LE";
  if (ucnv_compareNames(name.c_str(), "UTF-8") == 0) return DecodedText{std::move(bytes), "UTF-8"};
  Result<Converter> from = open_converter(name);
  if (!from.ok()) return from.status();
  Result<Converter> to = open_converter("UTF-8");
  if (!to.ok()) return to.status();
  auto text = std::make_unique<DecodingSource>(std::move(bytes), name, *std::move(from), *std::move(to));
  auto stream = std::make_unique<ByteStream>(std::move(text));
  return DecodedText{std::move(stream), name};
}

}  // namespace ringkv::tools
