#include "replication/replica/bucket_limits.h"

#include <optional>

#include "base/text.h"
#include "storage/typed/typed_state.h"

namespace ringkv {

Status check_bucket_room(const BucketSizes& sizes, const RingDescription& ring, std::string_view stored_name,
                         std::string_view key) {
  const auto size = sizes.find(stored_name);
  if (size == sizes.end()) return {};
  const BucketDescription* bucket = ring.find_stored_bucket(stored_name);
  if (bucket == nullptr || bucket->max_bytes == 0 || size->second < bucket->max_bytes) return {};
  return too_large(cat("key ", display_key(key), ": its bucket is full (about ", human_bytes(size->second),
                       ", and the limit is ", human_bytes(bucket->max_bytes),
                       "): delete keys, or raise the limit with `kvctl bucket set ",
                       bucket->name.empty() ? "\"\"" : bucket->name, " --max-size SIZE`"))
      .with_reason(StatusReason::kBucketFull);
}

uint64_t visible_bytes(std::string_view key, const Record& record, uint64_t now_ms) {
  const Result<std::optional<TypedState>> state = joined_state(record, now_ms);
  if (!state.ok() || !*state || !(*state)->exists()) return 0;
  return key.size() + text_of((*state)->cell).size() + (*state)->entries.content_bytes();
}

}  // namespace ringkv
