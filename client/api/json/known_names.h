// Refuses a misspelled name of a JSON field or of a URL's parameter.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "ringkv/status.h"

namespace ringkv {

// INVALID_ARGUMENT for a name that is not one of `known`. It suggests the nearest one. `kind` is "parameter"
// or "field".
Status check_known_name(std::string_view kind, std::string_view name, const std::vector<std::string>& known);

std::string comma_separated(const std::vector<std::string>& words);

}  // namespace ringkv
