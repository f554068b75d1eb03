// The file DIR/LOCAL, which tells programs on the same machine how to reach the node of a data directory.
// The node writes it at every start, and keeps a lock on it. It holds no secret.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "base/environment/forks.h"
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

// What the address functions of a Db return, by the names of their ports.
using PortAddresses = std::map<std::string, Address>;

// While it lives, the file counts as that of a running node.
class LocalNodeFile {
 public:
  // An empty address means that the node has no client port. Relative file names are relative to `directory`.
  Status write(const std::filesystem::path& directory, const LocalNode& node,
               const PortAddresses& ports = {});

 private:
  std::optional<UninheritedFile> locked_;
};

// The file names of the result can be opened from the caller's working directory. The error is
// INVALID_ARGUMENT if no node has run in the directory, if the node has no client port, or if the file is
// unreadable or damaged.
Result<LocalNode> read_local_node(const std::filesystem::path& directory);

// Returns an empty address if the file doesn't name one.
Address read_port_address(const std::filesystem::path& directory, const std::string& port);

// A copy of a directory has a LOCAL that leads to the original's node. This test takes no lock, so it can't
// make a starting node fail.
bool is_node_running_in(const std::filesystem::path& directory);

}  // namespace ringkv
