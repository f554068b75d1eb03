// The answers of one round of a page's gets. place() parses their values, so a worker may have to call it.
// Nothing here refers to the ring.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/ring/index_description.h"
#include "base/ring/token.h"
#include "ringkv/store.h"
#include "storage/scan_bounds.h"

namespace ringkv {

// An entry that proposes a key for a page.
struct IndexCandidate {
  std::string entry;
  size_t key_offset = 0;
  Token token = 0;
  size_t record_bytes_max = 0;

  std::string_view key() const { return std::string_view(entry).substr(key_offset); }
};

struct FetchedKeys {
  struct Key {
    IndexCandidate candidate;
    GetResult result;
    std::vector<std::string> positions = {};  // within the bounds, by the key's present fields
  };

  IndexDescription index;
  bool is_consistent = false;
  ScanBounds bounds;
  std::vector<Key> keys = {};

  size_t value_bytes() const;
  void place();
};

}  // namespace ringkv
