// Version vectors of any length in 32 bytes each. A stamp's context names every life of the key's owners, so
// contexts grow with each restart; but the counters of lives that have ended are the same for nearly all
// keys. So a vector is kept as a *pattern*, another one with the same actors that many share, and the few
// counters in which it differs.
//
// Exact: what can't be said so isn't packed.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <unordered_map>
#include <vector>

#include "storage/record/version_vector.h"

namespace ringkv {

class VectorPatterns {
 public:
  static constexpr size_t kDifferencesMax = 3;  // the present lives of three owners
  static constexpr size_t kEntriesMax = 256;    // of one vector

  struct Packed {
    std::array<uint64_t, kDifferencesMax> counters{};
    uint32_t pattern = 0;
    std::array<uint8_t, kDifferencesMax> positions{};
    uint8_t differences = 0;
  };

  explicit VectorPatterns(size_t bytes_max) : bytes_max_(bytes_max) {}

  // Nothing: it is like no pattern, and there is no room for another. It has at most kEntriesMax entries.
  std::optional<Packed> pack(const VersionVector& vector);
  // Of what was packed since the last clear().
  VersionVector unpack(const Packed& packed) const;
  void clear();

 private:
  using Entries = std::vector<VersionVector::Entry>;

  std::optional<Packed> pack_like(uint32_t pattern, const Entries& entries) const;

  const size_t bytes_max_;
  std::vector<Entries> patterns_;
  std::unordered_map<uint64_t, uint32_t> latest_;  // pattern, by a hash of its actors
  size_t bytes_ = 0;
};

}  // namespace ringkv
