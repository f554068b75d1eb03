// Where written bytes go.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "ringkv/status.h"

namespace ringkv::tools {

class Sink {
 public:
  virtual ~Sink() = default;

  virtual Status write(std::string_view bytes) = 0;
  virtual Status finish() = 0;
};

// Writes to PATH.partial-XXXXXX. finish() syncs this draft, renames it to `path`, and syncs the directory.
// Without finish(), the draft is removed and an earlier file stays as it was. A device or a pipe is written
// directly. A new file gets mode 0600, and the user's own earlier file keeps its mode and group.
Result<std::unique_ptr<Sink>> replacing_file(const std::string& path);

}  // namespace ringkv::tools
