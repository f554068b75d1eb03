// Where a key lives: computed once a request, by its coordinator.
#pragma once

#include <string>
#include <string_view>

#include "base/ring/token.h"
#include "storage/merkle/leaf_table.h"

namespace ringkv {

struct Place {
  KeyDigest digest;      // for the record's hash
  KeyIdentity identity;  // for whatever is kept by key
  KeyTag tag{};          // for contexts and operation ids
  Token token = 0;       // of the key's group
  Partition partition = 0;
  LeafId leaf = 0;
  std::string storage_key;
};

// How tokens are made and how many partitions they fall into: of the ring.
struct Placement {
  uint32_t partitions = 0;
  TokenFunction token = &token_of;
};

// `bucket` must be a stored name, because only that tells the separator (base/ring/stored_bucket.h).
Place place_of(const Placement& placement, std::string_view bucket, std::string_view key,
               const KeyHashes* known = nullptr);

}  // namespace ringkv
