// What one record may weigh between nodes. A stamp keeps a record within kRecordBytesMax, but a merge is
// never refused: siblings that owners took while they were apart may come to more than any message carries.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string_view>

#include "base/text.h"
#include "base/time.h"
#include "ringkv/status.h"
#include "storage/record/storage_key.h"

namespace ringkv {

// With room for what travels beside it in the largest message between nodes.
inline constexpr size_t kSentRecordBytesMax = size_t{72} << 20;

// What so many bytes take on the slowest link that is reckoned with, 2 Mbit/s. Who gave up sooner would ask
// for them again for ever, each time behind themselves.
inline Duration crossing_time(uint64_t bytes) { return std::chrono::seconds(bytes / (uint64_t{256} << 10)); }

// TOO_LARGE names the key. Its message would be dropped, and whoever waits for it would never learn why.
inline Status check_sendable(std::string_view storage_key, size_t record_bytes) {
  if (record_bytes <= kSentRecordBytesMax) return {};
  const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
  return too_large(cat("key ", display_key(parts ? parts->key : storage_key), " holds ",
                       human_bytes(record_bytes),
                       " of siblings, more than nodes can send each other: `kvctl put` or `kvctl del` it"));
}

// Whether a record may wait for the disk beside `held_bytes` of others. One that is about as large as the
// limit counts for half of it: or it would need a moment at which nothing waits, which a busy node never has.
inline bool has_room_for_record(size_t record_bytes, size_t held_bytes, size_t held_bytes_max) {
  return held_bytes + std::min(record_bytes, held_bytes_max / 2) <= held_bytes_max;
}

}  // namespace ringkv
