// The heads of recently used records, so that a put needn't read what it replaces and a digest needn't read
// at all.
//
// Set-associative, fixed size, allocated once (and anew by each 256th clear()). Holds only plain heads: one
// version, and a context that VectorPatterns can pack; others are read from the engine. Entries are found by
// 128 bits: two keys that are mixed up would drop a value, so fewer bits won't do. Only committed heads
// belong here: what waits in batches is pinned by RecordStore until it is on disk. Loop thread.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "base/prefetch.h"
#include "base/ring/token.h"
#include "storage/cache/vector_patterns.h"
#include "storage/cache/zeroed_array.h"
#include "storage/record/record_codec.h"

namespace ringkv {

class VersionCache {
 public:
  explicit VersionCache(uint64_t memory_bytes);

  std::optional<RecordHead> find(const KeyIdentity& key);
  bool insert(const KeyIdentity& key, const RecordHead& head);  // false: it isn't plain enough
  // It will be looked for soon: from memory to the processor's cache meanwhile.
  void prefetch(const KeyIdentity& key) const { prefetch_line(&sets_[set_number(key)]); }
  void erase(const KeyIdentity& key);
  void clear();

 private:
  static constexpr size_t kWays = 8;
  static constexpr uint64_t kPatternsShare = 64;  // of the memory

  // Memory from the system is a table of free entries: all of them are zero.
  struct Entry {
    std::array<uint8_t, 16> key{};
    VectorPatterns::Packed context;
    Hash128 hash;
    HybridTime highest_time = 0;
    uint32_t content_bytes = 0;
    uint8_t dot_actor = 0;       // the version's dot is this actor's entry of the context
    bool stripped : 1 = false;   // as the context's
    bool transient : 1 = false;  // as the head's
    bool typed : 1 = false;      // as the head's
    bool voted : 1 = false;      // as the head's
    bool marker : 1 = false;     // as the head's
    bool locked : 1 = false;     // as the head's
    bool used : 1 = false;       // since the hand passed: a second chance
    DueKind due_kind = {};       // as the head's
    uint8_t generation = 0;      // another than the cache's: from before a clear()
  };
  // 16 bits of each way's key stand together, in one line of the processor's cache: another way than the
  // right one is hardly ever looked at.
  struct alignas(64) Set {
    std::array<uint16_t, kWays> tags{};
    uint8_t hand = 0;
    // Each way's due time less its highest time has 40 bits here, in room that the alignment leaves free.
    std::array<uint8_t, kWays> due_low{};
    std::array<int32_t, kWays> due_high{};
    std::array<Entry, kWays> ways;
  };

  size_t set_number(const KeyIdentity& key) const {
    return (std::hash<KeyIdentity>()(key) >> 32) * sets_.size() >> 32;
  }
  Set& set_of(const KeyIdentity& key) { return sets_[set_number(key)]; }
  static uint16_t tag_of(const KeyIdentity& key);
  Entry* find_in(Set& set, const KeyIdentity& key) const;
  static size_t victim_of(Set& set);
  std::optional<Entry> packed(const RecordHead& head);

  ZeroedArray<Set> sets_;
  uint8_t generation_ = 0;
  VectorPatterns patterns_;
  size_t unpacked_ = 0;  // heads for whose pattern there was no room
};

}  // namespace ringkv
