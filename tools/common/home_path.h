// Expands "~" in paths that no shell has seen: those in configuration files, in variables and after
// "--flag=".
#pragma once

#include <string>

#include "ringkv/status.h"

namespace ringkv::tools {

// Replaces the "~" of "~" and "~/…" with $HOME. Returns INVALID_ARGUMENT for a URL, for "~user", and if HOME
// is not set.
//
// Earlier releases took "~" literally, and a node must still find the data that they wrote. So if the literal
// path exists in the working directory, the result is that path with "./" in front.
Result<std::string> expand_home(const std::string& path);

}  // namespace ringkv::tools
