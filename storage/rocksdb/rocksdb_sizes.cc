#include "storage/rocksdb/rocksdb_sizes.h"

#include <sched.h>
#include <sys/resource.h>

#include <algorithm>
#include <bit>
#include <system_error>

#include "storage/engine/rewrite_room.h"

namespace ringkv {

EngineResources engine_resources(const std::filesystem::path& database, uint64_t memory_bytes) {
  EngineResources resources{.memory_bytes = memory_bytes};
  cpu_set_t cores;
  if (::sched_getaffinity(0, sizeof cores, &cores) == 0)
    resources.cores = static_cast<unsigned>(CPU_COUNT(&cores));
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) == 0) resources.descriptors = limit.rlim_cur;
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space(database.parent_path(), error);
  if (!error) resources.disk_bytes = space.capacity;
  return resources;
}

RocksdbSizes rocksdb_sizes(const EngineResources& resources) {
  constexpr uint64_t kMebibyte = uint64_t{1} << 20;
  constexpr uint64_t kLeastMemtable = 8 * kMebibyte;
  RocksdbSizes sizes;
  // Larger memtables mean fewer rewrites of each byte, but also a longer log to replay after a crash.
  sizes.memtable_bytes = std::clamp(resources.memory_bytes / 8 * 3, kLeastMemtable, 256 * kMebibyte);
  // Level 0 and the level below it are merged in one step. They hold 16 memtables, or more under load, so the
  // disk's reserve of a twentieth must have room for 32.
  const uint64_t disk_bytes = resources.disk_bytes == 0 ? UINT64_MAX : resources.disk_bytes;
  const uint64_t room = rewrite_room_bytes(disk_bytes);
  sizes.memtable_bytes = std::min(sizes.memtable_bytes, std::max(disk_bytes / 20 / 32, room / 16));
  sizes.write_buffer_bytes = sizes.memtable_bytes * 3 / 2;
  sizes.block_cache_bytes = std::max(resources.memory_bytes, 2 * kLeastMemtable) - sizes.write_buffer_bytes;
  // A shard must stay large enough for the blocks of large values.
  const uint64_t shards =
      std::min<uint64_t>(2 * uint64_t{resources.cores}, sizes.block_cache_bytes / (32 * kMebibyte));
  sizes.block_cache_shard_bits = std::clamp(static_cast<int>(std::bit_width(shards)) - 1, 2, 6);
  // A get that must open a file costs 15 times as much, so all files of a full disk should stay open. The
  // ports leave a quarter of the descriptors.
  const uint64_t open_files = std::clamp<uint64_t>(resources.descriptors / 4, 512, 65'536);
  sizes.open_files = static_cast<int>(open_files);
  sizes.table_file_bytes = std::clamp(2 * resources.disk_bytes / open_files, room / 8, 256 * kMebibyte);
  sizes.compaction_bytes =
      std::clamp(disk_bytes / 80, room / 2, std::max(room / 4 * 3, 2 * sizes.table_file_bytes));
  sizes.compaction_threads = static_cast<int>(std::clamp(resources.cores / 2, 1U, 8U));
  return sizes;
}

// Half of the spare room is left for the puts that arrive meanwhile.
uint64_t blob_round_bytes(const std::filesystem::space_info& space, uint64_t reserve_bytes) {
  const uint64_t default_reserve_max = std::min<uint64_t>(space.capacity / 8, uint64_t{8} << 30);
  const uint64_t reserve = reserve_bytes == 0 ? default_reserve_max : reserve_bytes;
  const uint64_t spare = std::max<uint64_t>(space.available, reserve) - reserve;
  return std::max(spare, rewrite_room_bytes(space.capacity)) / 2;
}

}  // namespace ringkv
