// Turns the numbers of keys into their names.
//
// Without groups, key 7 is bench:7. With G groups, key k is number k / G of group k % G, as in
// bench:3/0000000000042. New keys are therefore appended to the groups in turn.
#pragma once

#include <cstdint>
#include <string>

namespace ringkv::tools {

// The workload `sale` takes from this counter.
inline constexpr const char* kStockKey = "bench:stock";

class KeyNames {
 public:
  explicit KeyNames(uint64_t groups) : groups_(groups) {}

  std::string name_of(uint64_t key) const {
    if (groups_ == 0) return "bench:" + std::to_string(key);
    std::string number = std::to_string(key / groups_);
    if (number.size() < kDigits) number.insert(0, kDigits - number.size(), '0');
    return prefix_of(key) + number;
  }

  // The functions below need groups.

  std::string prefix_of(uint64_t key) const { return "bench:" + std::to_string(key % groups_) + '/'; }
  uint64_t first_in_group_of(uint64_t key) const { return key % groups_; }

  // Counts the keys of the group from `key` on, if all keys below `end` exist. `key` must be below `end`.
  uint64_t count_from(uint64_t key, uint64_t end) const { return (end - 1 - key) / groups_ + 1; }

 private:
  static constexpr size_t kDigits = 13;  // enough for the highest --keys

  uint64_t groups_;
};

}  // namespace ringkv::tools
