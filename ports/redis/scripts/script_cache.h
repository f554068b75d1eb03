// The scripts that EVALSHA can name at one node's port. A full cache evicts the least recently used script.
#pragma once

#include <cstddef>
#include <list>
#include <string>
#include <string_view>
#include <unordered_map>

namespace ringkv {

class ScriptCache {
 public:
  static constexpr size_t kScriptsMax = 4096;
  static constexpr size_t kBytesMax = size_t{16} << 20;
  static constexpr size_t kDigestBytes = 40;

  // Returns the SHA-1 of the source, in lower-case hexadecimal digits.
  static std::string digest_of(std::string_view source);

  // The digest may be in upper or lower case. Finding a script counts as a use. Returns nullptr for an
  // unknown script. The result is valid until the cache next changes.
  const std::string* find(std::string_view digest);
  // The digest must come from digest_of(), and must not be in the cache.
  void add(std::string digest, std::string source);
  void clear();

 private:
  struct Script {
    std::string digest;
    std::string source;
  };

  std::list<Script> scripts_;  // the most recently used one first
  std::unordered_map<std::string_view, std::list<Script>::iterator> by_digest_;
  size_t bytes_ = 0;
};

}  // namespace ringkv
