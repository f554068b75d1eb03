// The free space that a rewrite of the store needs.
#pragma once

#include <algorithm>
#include <cstdint>

namespace ringkv {

// A rewrite doesn't begin with less free space, because it writes new files before it deletes the old ones.
// The engine sizes its steps to match (rocksdb/rocksdb_sizes.cc). A `disk_bytes` of 0 stands for a large
// disk.
constexpr uint64_t rewrite_room_bytes(uint64_t disk_bytes) {
  constexpr uint64_t kLeast = uint64_t{64} << 20;
  constexpr uint64_t kMost = uint64_t{512} << 20;
  return disk_bytes == 0 ? kMost : std::clamp(disk_bytes / 40, kLeast, kMost);
}

}  // namespace ringkv
