// What WATCH has told a connection to the Redis port. It is the condition of the next EXEC.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ringkv {

struct RespWatchedKey {
  bool is(std::string_view in_bucket, std::string_view name) const {
    return bucket == in_bucket && key == name;
  }

  std::string bucket;
  std::string key;
  uint64_t revision = 0;
};

struct RespWatch {
  bool is_empty() const { return watched.empty() && !has_failed; }

  std::vector<RespWatchedKey> watched = {};
  // A client that pipelines has sent EXEC before it sees the error of its WATCH. That EXEC must not run
  // without the condition.
  bool has_failed = false;
  // The hash of the keys of all failed WATCH commands, if they had the same ones. Watching them undoes the
  // failure.
  std::optional<size_t> failed_keys = {};
};

}  // namespace ringkv
