// Finds the frequent keys of a stream of requests in bounded memory, by the algorithm of Misra and Gries
// ("Finding repeated elements", 1982). A key with more than 1/257 of the requests always has an entry, and
// its entry misses at most that many of them. Each request takes constant time on average.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <variant>
#include <vector>

#include "base/ring/token.h"

namespace ringkv {

template <class Details = std::monostate>
class FrequentKeys {
 public:
  static constexpr size_t kEntriesMax = 256;

  struct Entry {
    KeyIdentity key;
    uint64_t requests = 0;  // since the entry was made
    uint64_t credit = 0;    // Each key that finds no room takes one. The entry goes when it has none.
    Details details = {};
  };

  // Counts one request. Returns the key's entry, which is valid until the next call, or nullptr.
  Entry* add(const KeyIdentity& key) {
    ++requests_;
    uint16_t& position = position_of(key);
    if (position == 0 && entries_.size() == kEntriesMax) {
      charge_all();
      return nullptr;
    }
    if (position == 0) {
      entries_.push_back({.key = key});
      position = static_cast<uint16_t>(entries_.size());
    }
    Entry& entry = entries_[position - 1];
    ++entry.requests;
    ++entry.credit;
    return &entry;
  }

  void clear() {
    requests_ = 0;
    entries_.clear();
    positions_.fill(0);
  }

  uint64_t requests() const { return requests_; }
  const std::vector<Entry>& entries() const { return entries_; }

 private:
  uint16_t& position_of(const KeyIdentity& key) {
    for (size_t slot = std::hash<KeyIdentity>()(key);; ++slot) {
      uint16_t& position = positions_[slot % positions_.size()];
      if (position == 0 || entries_[position - 1].key == key) return position;
    }
  }

  void charge_all() {
    for (Entry& entry : entries_) --entry.credit;
    std::erase_if(entries_, [](const Entry& entry) { return entry.credit == 0; });
    positions_.fill(0);
    for (size_t i = 0; i < entries_.size(); ++i) position_of(entries_[i].key) = static_cast<uint16_t>(i + 1);
  }

  uint64_t requests_ = 0;
  std::vector<Entry> entries_;
  // A hash table with linear probing. It holds positions in `entries_` from 1 on, and zero in a free slot.
  std::array<uint16_t, 4 * kEntriesMax> positions_{};
};

// Whether requests for this key come so often that a remedy can pay.
template <class Details>
bool is_hot(const FrequentKeys<Details>& keys, const typename FrequentKeys<Details>::Entry* entry) {
  constexpr uint64_t kRequestsMin = 8;
  constexpr uint64_t kOneIn = 100;
  return entry != nullptr && entry->requests >= kRequestsMin && entry->requests * kOneIn >= keys.requests();
}

}  // namespace ringkv
