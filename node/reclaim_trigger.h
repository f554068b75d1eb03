// When a store on a full disk is rewritten, so that what was deleted gives its room back. The engine does
// that by itself only as new writes push it on, and those are refused then: the disk would stay full for
// good.
//
// Pure. Loop thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "storage/engine/rewrite_room.h"

namespace ringkv {

class ReclaimTrigger {
 public:
  struct Sight {
    uint64_t live_bytes = 0;  // of keys and values
    uint64_t free_bytes = 0;
    uint64_t reserve_bytes = 0;
    uint64_t disk_bytes = 0;
  };

  // The free space that a rewrite needs, because new files are written before the old ones go.
  static uint64_t room_needed(uint64_t live_bytes, uint64_t disk_bytes) {
    return std::min(rewrite_room_bytes(disk_bytes), live_bytes);
  }

  // At each look at the disk, while nothing is being rewritten. True once for each hundredth that has gone,
  // and for a process that begins on a full disk: what the one before has deleted isn't known.
  bool is_due(const Sight& sight) {
    const bool is_full = sight.free_bytes < sight.reserve_bytes;
    if (!most_live_bytes_) most_live_bytes_ = is_full ? UINT64_MAX : 0;
    const uint64_t most = std::max(*most_live_bytes_, sight.live_bytes);
    const bool has_room = sight.free_bytes > room_needed(sight.live_bytes, sight.disk_bytes);
    const bool is_due = is_full && has_room && most - sight.live_bytes >= std::max(most / 100, kGoneBytesMin);
    most_live_bytes_ = is_due ? sight.live_bytes : most;
    return is_due;
  }

 private:
  static constexpr uint64_t kGoneBytesMin = uint64_t{1} << 20;

  std::optional<uint64_t> most_live_bytes_;  // since the store was last rewritten
};

}  // namespace ringkv
