// Reads JSON values as the text that an index compares.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ringkv {

// Returns nothing unless `json` is an array of strings, numbers and booleans.
std::optional<std::vector<std::string>> texts_of_json_array(std::string_view json);

}  // namespace ringkv
