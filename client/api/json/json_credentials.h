// Parses the text of a credentials file. credentials_json() of ringkv/json.h writes it.
#pragma once

#include <string_view>

#include "ringkv/credentials.h"
#include "ringkv/status.h"

namespace ringkv {

// Checks the fields' names and types, but not their content. An error never quotes the text.
Result<Credentials> credentials_from_json(std::string_view text);

}  // namespace ringkv
