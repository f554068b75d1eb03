// The forms of base64 that URLs and other programs use. The standard form is in ringkv/text.h.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace ringkv {

// Reads the standard and the URL-safe alphabet, with or without padding.
std::optional<std::string> from_any_base64(std::string_view text);

// Writes the URL-safe alphabet, without padding.
std::string url_safe_base64(std::string_view bytes);

}  // namespace ringkv
