#include "storage/expiry/expired_keys.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>

#include "base/plants.h"
#include "storage/expiry/due_queue.h"
#include "storage/record/storage_key.h"

namespace ringkv {

Result<ExpiredKeys> find_expired_keys(Engine& engine, std::string_view bucket, const ExpirySearch& search) {
  const uint64_t end_ms = std::min(search.now_ms, kDueTimeMax) + 1;
  // In both ranges, an entry has as many bytes in front of its storage key as the lower bound has.
  const StorageKeyRange queue{queue_key({DueKind::kExpiry, std::min(search.from_ms, end_ms)}, ""),
                              queue_key({DueKind::kExpiry, end_ms}, "")};
  const StorageKeyRange list{waiting_key(""), std::string(1, kDuePrefixes.back() + 1)};
  ExpiredKeys found;
  // Meanwhile the sweeper may move an entry from either range to the other, so the list is read twice.
  for (const StorageKeyRange* range : {&list, &queue, &list}) {
    if (planted(Plant::kCountSkipsWaitingList) && range == &list) continue;
    const std::unique_ptr<Cursor> cursor =
        engine.seek_forward(Family::kDigests, range->lower, range->upper, Caching::kOn);
    for (size_t entries = 0; cursor->valid(); cursor->next()) {
      if (++entries > search.entries_max) return ExpiredKeys();
      const std::optional<StorageKeyParts> parts =
          parse_storage_key(cursor->key().substr(range->lower.size()));
      if (parts && parts->bucket == bucket) found.tokens.push_back(parts->token);
    }
    if (!cursor->status().ok()) return cursor->status();
  }
  found.is_complete = true;
  return found;
}

}  // namespace ringkv
