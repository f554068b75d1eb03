// What WATCH has told a connection to the Redis port. It is the condition of the next EXEC.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace ringkv {

struct RespWatchedKey {
  std::string bucket;
  std::string key;
  uint64_t revision = 0;
};

struct RespWatch {
  bool is_empty() const { return !watched && !has_failed; }

  std::optional<RespWatchedKey> watched = {};
  // A client that pipelines has sent EXEC before it sees the error of its WATCH. That EXEC must not run
  // without the condition.
  bool has_failed = false;
  // The hash of the key of all failed WATCH commands, if they had the same one. Watching it undoes the
  // failure.
  std::optional<size_t> failed_key = {};
};

}  // namespace ringkv
