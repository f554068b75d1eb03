// Lets the requests of one caller on one key run one after another, in the order of their submission.
//
// The caller numbers its requests, and bounds how many of them wait.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <unordered_map>

#include "base/check.h"

namespace ringkv {

template <class Key>
class KeyOrder {
 public:
  using Number = uint64_t;  // rises with each submission

  // Returns true if the request may run now, and false if it waits.
  bool enter(const Key& key, Number number) {
    const auto [known, first] = waiting_.try_emplace(key);
    if (!first) known->second.insert(number);
    return first;
  }

  // The running request of this key has ended. Returns the one that may run now.
  std::optional<Number> leave(const Key& key) {
    const auto known = waiting_.find(key);
    CHECK(known != waiting_.end());
    if (!known->second.empty()) return known->second.extract(known->second.begin()).value();
    waiting_.erase(known);
    return std::nullopt;
  }

  // Returns the request that would run next. The key must have a running one.
  std::optional<Number> first_waiting(const Key& key) const {
    const std::set<Number>& waiting = waiting_.at(key);
    return waiting.empty() ? std::nullopt : std::optional(*waiting.begin());
  }

  // Removes a request that waits.
  void give_up(const Key& key, Number number) { waiting_.at(key).erase(number); }

  size_t keys() const { return waiting_.size(); }

 private:
  std::unordered_map<Key, std::set<Number>> waiting_;  // has each key with a running request
};

}  // namespace ringkv
