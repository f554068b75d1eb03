// Converts text to UTF-8 with ICU.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "ringkv/status.h"
#include "tools/formats/byte_stream.h"
#include "util/utf8.h"

namespace ringkv::tools {

inline constexpr std::string_view kUtf8Mark = "\xef\xbb\xbf";
inline constexpr const char* kNotUtf8 =
    "has bytes that aren't UTF-8; give the file's encoding, such as --encoding windows-1252";

struct DecodedText {
  std::unique_ptr<ByteStream> stream;  // without a byte order mark
  std::string encoding;                // its name, for the summary
};

// Returns the name if ICU knows it.
Result<std::string> parse_encoding(std::string_view name);

// A byte order mark wins over `given`. UTF-8 passes through unchecked, so that a reader can name the bad row.
Result<DecodedText> decode_text(std::unique_ptr<ByteStream> bytes, const std::optional<std::string>& given);

}  // namespace ringkv::tools
