// The start of a line in a backup's file: which key it is about.
#pragma once

#include <compare>
#include <cstdint>
#include <string>

#include "ringkv/whole_key_types.h"

namespace ringkv::backup {

// Files are sorted by this.
struct SortKey {
  uint64_t token = 0;
  std::string bucket = {};  // empty: the default bucket
  std::string key = {};

  friend std::strong_ordering operator<=>(const SortKey&, const SortKey&) = default;
};

struct LineHead {
  SortKey position;
  std::string hash = {};  // as in ExportedKey, or a fingerprint in hex; empty if the key is gone

  bool is_gone() const { return hash.empty(); }
};

// A key as the cluster has sent it.
struct StreamedKey {
  LineHead head;
  WholeKey whole;
};

}  // namespace ringkv::backup
