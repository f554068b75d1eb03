// Turns text in the encodings that editors and spreadsheets use into UTF-8.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "ringkv/status.h"
#include "tools/formats/byte_stream.h"
#include "tools/formats/options.h"
#include "util/utf8.h"

namespace ringkv::tools {

inline constexpr std::string_view kUtf8Mark = "\xef\xbb\xbf";
inline constexpr const char* kNotUtf8 =
    "has bytes that aren't UTF-8; give the file's encoding, such as --encoding windows-1252";

struct DecodedText {
  std::unique_ptr<ByteStream> stream;  // without a byte order mark
  std::string encoding;                // its name, for the summary
};

// A byte order mark wins over `given`. UTF-8 passes through unchecked, so that a reader can name the bad row.
Result<DecodedText> decode_text(std::unique_ptr<ByteStream> bytes, std::optional<Encoding> given);

}  // namespace ringkv::tools
