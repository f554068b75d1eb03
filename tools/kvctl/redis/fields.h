// Takes URLs and the texts of INFO and CLUSTER NODES apart.
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string_view>

namespace ringkv::tools {

// Returns what stands before the first separator, and leaves what follows it in `text`.
inline std::string_view take_field(std::string_view& text, std::string_view separator) {
  const size_t end = text.find(separator);
  const std::string_view field = text.substr(0, end);
  text.remove_prefix(end == std::string_view::npos ? text.size() : end + separator.size());
  return field;
}

// Returns what stands between `label` and the next comma or line end. It is empty without the label.
inline std::string_view field_after(std::string_view text, std::string_view label) {
  take_field(text, label);
  return text.substr(0, text.find_first_of(",\r\n"));
}

inline std::optional<int64_t> whole_number(std::string_view text) {
  int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

}  // namespace ringkv::tools
