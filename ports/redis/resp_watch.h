// The keys that a connection to the Redis port has watched. Their revisions are the condition of the next
// EXEC.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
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
  static size_t hash_of(std::span<const std::string> keys) {
    size_t sum = 0;
    for (const std::string& key : keys) sum += std::hash<std::string>()(key);
    return sum;
  }

  bool is_empty() const { return watched.empty() && !has_failed; }

  void on_failed(std::span<const std::string> keys) {
    const bool are_only_keys = !has_failed || failed_keys == hash_of(keys);
    failed_keys = are_only_keys ? std::optional(hash_of(keys)) : std::nullopt;
    has_failed = true;
  }

  std::vector<RespWatchedKey> watched = {};
  // True if a WATCH has failed. A client that pipelines has sent EXEC before it sees that error. Its EXEC
  // must not run without the condition.
  bool has_failed = false;
  // The hash of the keys of the failed WATCH commands, if all of them named the same keys. A successful WATCH
  // of these keys clears `has_failed`.
  std::optional<size_t> failed_keys = {};
};

}  // namespace ringkv
