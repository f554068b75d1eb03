// Adds up the live keys of a slice. The digest covers buckets' names, keys, types, values and expiry times.
// It leaves out hashes, so it doesn't depend on the cluster that holds the keys.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "backup/format/manifest.h"
#include "base/security/sha256.h"
#include "ringkv/whole_key_types.h"

namespace ringkv::backup {

class SliceDigest {
 public:
  // The keys must come in the order of the files.
  void add(std::string_view bucket, const WholeKey& whole);
  SliceState finish();

 private:
  void add_number(uint64_t number);
  void add_bytes(std::string_view bytes);

  Sha256 sha256_;
  std::string pending_;  // Hashing many small pieces one by one would cost more than their bytes do.
  SliceState state_;
};

}  // namespace ringkv::backup
