#include "node/overwrite_trigger.h"

#include <algorithm>

#include "storage/engine/rewrite_room.h"

namespace ringkv {

// In a store with many small records, it takes long until a compaction merges an old value with the new one.
// Until then, the garbage shows only in that the files grow faster than the data.
bool OverwriteTrigger::is_due(const Sight& sight) {
  const int64_t excess = static_cast<int64_t>(sight.stored_bytes) - static_cast<int64_t>(sight.live_bytes);
  least_excess_bytes_ = std::min(least_excess_bytes_, excess);
  least_found_bytes_ = std::min(least_found_bytes_, sight.blob_garbage_bytes);
  const uint64_t suspected = std::min(static_cast<uint64_t>(excess - least_excess_bytes_), sight.blob_bytes);
  const uint64_t garbage = std::max(suspected, sight.blob_garbage_bytes - least_found_bytes_);

  // The room for a rewrite is larger than the write buffers, whose flushes make the excess swing.
  const uint64_t least_worthwhile = std::max(rewrite_room_bytes(sight.disk_bytes), sight.stored_bytes / 100);
  if (garbage < std::max(least_worthwhile, std::min(sight.stored_bytes / 2, sight.spare_bytes))) return false;
  least_excess_bytes_ = excess;
  least_found_bytes_ = sight.blob_garbage_bytes;
  return true;
}

}  // namespace ringkv
