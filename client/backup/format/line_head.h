// The start of a line in a backup's file: which key it is about.
#pragma once

#include <compare>
#include <cstdint>
#include <string>

namespace ringkv::backup {

// Files are sorted by this.
struct Position {
  uint64_t token = 0;
  std::string bucket = {};  // empty: the default bucket
  std::string key = {};

  friend std::strong_ordering operator<=>(const Position&, const Position&) = default;
};

struct LineHead {
  Position position;
  std::string hash = {};  // as in ExportedKey; empty if the key is gone

  bool is_gone() const { return hash.empty(); }
};

}  // namespace ringkv::backup
