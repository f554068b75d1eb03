// The file DIR/LOCAL, which tells programs on the same machine how to reach the node of a data directory.
// The node writes it at every start. It holds no secret.
#pragma once

#include <filesystem>
#include <string>

#include "base/environment/transport.h"
#include "ringkv/status.h"

namespace ringkv {

struct LocalNode {
  Address address = {};  // of the client port, as it is reached from this machine
  // Both are empty if the node has no key.
  std::string certificate_file = {};
  std::string key_file = {};

  friend bool operator==(const LocalNode&, const LocalNode&) = default;
};

// An empty address means that the node has no client port. Relative file names are relative to `directory`.
Status write_local_node(const std::filesystem::path& directory, const LocalNode& node);

// The file names of the result can be opened from the caller's working directory. The error is
// INVALID_ARGUMENT if no node has run in the directory, if the node has no client port, or if the file is
// unreadable or damaged.
Result<LocalNode> read_local_node(const std::filesystem::path& directory);

}  // namespace ringkv
