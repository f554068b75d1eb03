// The bytes of small records that were read or stamped lately, so that a get needn't search the engine's
// memtables and blocks.
//
// A circular log and an index that may lose entries (Lim et al., "MICA", NSDI 2014, section 4.3): the oldest
// record is overwritten first, nothing is allocated after the start, and memory is touched as the log fills.
// Records are found by 128 bits of their key. Only what is committed belongs here. Loop thread.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/prefetch.h"
#include "base/ring/token.h"
#include "storage/cache/zeroed_array.h"

namespace ringkv {

class RecordCache {
 public:
  explicit RecordCache(uint64_t memory_bytes);

  // Holds until the next insert().
  std::optional<std::string_view> find(const KeyIdentity& key);
  void insert(const KeyIdentity& key, std::string_view record);
  // This may drop other records too, because it doesn't wait for the log to compare whole keys.
  void erase(const KeyIdentity& key);
  void clear() { begin_ = end_; }

  // It will be looked for soon: from memory to the processor's cache meanwhile.
  void prefetch(const KeyIdentity& key) const { prefetch_line(&sets_[set_number(key)]); }
  // Does the same for the record's bytes. It reads the index, so call prefetch() some time before.
  void prefetch_bytes(const KeyIdentity& key) const;

 private:
  using Position = uint64_t;  // counts the bytes that were ever put into the log

  static constexpr size_t kWays = 6;
  static constexpr uint64_t kIndexShare = 12;  // of the memory: a way for each 120 bytes of the log

  // One line of the processor's cache. With 16 bits of each key the log is hardly ever read in vain.
  struct alignas(64) Set {
    std::array<Position, kWays> positions{};  // below begin_: free
    std::array<uint16_t, kWays> tags{};
  };
  // In the log, before each record.
  struct Header {
    KeyIdentity key;
    uint32_t record_bytes = 0;
  };

  size_t set_number(const KeyIdentity& key) const {
    return (std::hash<KeyIdentity>()(key) >> 32) * sets_.size() >> 32;
  }
  static uint16_t tag_of(const KeyIdentity& key) {
    return static_cast<uint16_t>(std::hash<KeyIdentity>()(key));
  }
  char* at(Position position) const { return &log_[position % log_.size()]; }
  Header header_at(Position position) const;
  Position* way_of(const KeyIdentity& key);
  Position take_room(size_t bytes);

  ZeroedArray<Set> sets_;
  ZeroedArray<char> log_;
  Position begin_ = 1;  // what begins before it is gone
  Position end_ = 1;
};

}  // namespace ringkv
