#include "storage/compaction.h"

#include <algorithm>
#include <map>
#include <string>

namespace ringkv {

uint64_t stored_bytes(const Engine& engine) {
  std::map<std::string, uint64_t> figures = engine.statistics();
  return figures["table_bytes"] + figures["memtable_bytes"];
}

uint64_t rewrite_room_bytes(uint64_t disk_bytes) {
  constexpr uint64_t kLeast = uint64_t{64} << 20;
  constexpr uint64_t kMost = uint64_t{512} << 20;
  return disk_bytes == 0 ? kMost : std::clamp(disk_bytes / 40, kLeast, kMost);
}

Result<CompactReport> compact_store(Engine& engine) {
  const uint64_t before = stored_bytes(engine);
  // Keys have at most 16 bytes of ids and tokens before a bucket's name, which is ASCII.
  const std::string above_all_keys(32, '\xff');
  for (const Family family : {Family::kData, Family::kDigests, Family::kHints}) {
    if (Status status = engine.reclaim(family, "", above_all_keys); !status.ok()) return status;
  }
  return CompactReport{.bytes_before = before, .bytes_after = stored_bytes(engine)};
}

}  // namespace ringkv
