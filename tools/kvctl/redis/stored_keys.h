// Remembers what the bucket held before a load, so that a second run writes only what has changed.
#pragma once

#include <cstdint>
#include <deque>

#include "ringkv/whole_key_types.h"
#include "tools/formats/row.h"

namespace ringkv::tools {

class StoredKeys {
 public:
  // Their digests take 96 MB. Further keys are written again even if they are unchanged.
  static constexpr size_t kKeysMax = 4'000'000;

  void add(const WholeKey& whole);
  bool is_full() const { return digests_.size() >= kKeysMax; }
  // Call this between the last add() and the first take_match().
  void sort();

  // Returns whether the bucket has this entry. If it hasn't, the key is forgotten, as the caller will write
  // it.
  bool take_match(const LoadEntry& entry);

 private:
  struct Digest {
    uint64_t key = 0;
    uint64_t content = 0;
    uint64_t expires_at_ms = 0;

    bool operator<(const Digest& other) const { return key < other.key; }
  };

  std::deque<Digest> digests_;
};

}  // namespace ringkv::tools
