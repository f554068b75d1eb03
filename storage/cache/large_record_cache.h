// The large records that were read or stamped lately. They are kept decoded, so a read neither copies nor
// parses them. The least recently used one goes first.
//
// Only what is committed belongs here. All calls happen on the loop thread.
#pragma once

#include <cstdint>
#include <list>
#include <unordered_map>
#include <utility>

#include "base/ring/token.h"
#include "storage/cache/stored_record.h"

namespace ringkv {

class LargeRecordCache {
 public:
  // Returns nullptr if the record isn't here.
  SharedRecord find(const KeyIdentity& key);
  void insert(const KeyIdentity& key, SharedRecord record);
  void erase(const KeyIdentity& key);
  void clear();

  void set_limit(uint64_t memory_bytes);
  uint64_t memory_bytes() const { return memory_bytes_; }

 private:
  using Records = std::list<std::pair<KeyIdentity, SharedRecord>>;

  void keep_to_limit();

  uint64_t limit_ = 0;
  uint64_t memory_bytes_ = 0;
  Records records_;  // The latest one comes first.
  std::unordered_map<KeyIdentity, Records::iterator> places_;
};

}  // namespace ringkv
