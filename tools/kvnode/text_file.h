// Reads the small text files that an operator gives to kvnode.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "ringkv/status.h"

namespace ringkv::tools {

// Returns the text without a UTF-8 byte order mark. Errors are INVALID_ARGUMENT; they name the file and never
// quote it. `kind` is what the file should be, such as "a configuration file".
Result<std::string> read_text_file(const std::string& path, std::string_view kind, size_t bytes_max);

}  // namespace ringkv::tools
