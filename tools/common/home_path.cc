#include "tools/common/home_path.h"

#include <unistd.h>

#include <cstdlib>

#include "ringkv/text.h"
#include "util/local_path.h"

namespace ringkv::tools {

Result<std::string> expand_home(const std::string& path) {
  if (Status status = check_local_path(path); !status.ok()) return status;
  if (!path.starts_with('~')) return path;
  if (::access(path.c_str(), F_OK) == 0) return "./" + path;
  if (path != "~" && !path.starts_with("~/"))
    return invalid_argument(display_key(path) + ": only ~/ is expanded, not ~user; give the full path");
  const char* home = std::getenv("HOME");
  if (home == nullptr || *home == '\0')
    return invalid_argument(display_key(path) + " begins with ~, but HOME is not set; give the full path");
  return home + path.substr(1);
}

}  // namespace ringkv::tools
