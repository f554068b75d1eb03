// Tells paths from URLs. To the file system, "s3://backups/x" is a path in a local folder named "s3:".
#pragma once

#include <string_view>

#include "ringkv/status.h"

namespace ringkv {

// Returns INVALID_ARGUMENT if the path begins with a scheme and ":/". One slash is enough, because libraries
// such as Python's pathlib drop the second. The message has only the scheme, since a URL can hold a password.
Status check_local_path(std::string_view path);

}  // namespace ringkv
