#include "node/data_plane/map_saver.h"

#include <algorithm>

#include "storage/buckets/saved_rows.h"

namespace ringkv {

Time MapSaver::step_due_at() const {
  if (store_.last_committed() < last_batch_ || !may_write_()) return Time::max();
  return to_save_.empty() ? looks_at_ : Time::min();
}

void MapSaver::step(Moment moment, MessageOutbox& /*outbox*/) {
  if (to_save_.empty()) look_for_quiet_partitions(moment.now);
  size_t bytes = 0;
  while (!to_save_.empty() && bytes < kStepBytes) bytes += save(to_save_.extract(to_save_.begin()).value());
  if (bytes == 0) return;
  last_batch_ = store_.open_batch();
  const Duration cost(static_cast<int64_t>(bytes * 1'000'000 / kBytesPerSecond));
  paid_at_ = std::max(paid_at_, moment.now) + cost;
}

void MapSaver::look_for_quiet_partitions(Time now) {
  looks_at_ = now + kLookPause;
  const RowTable& table = store_.bucket_map().table();
  for (Partition partition = 0; partition < table.partitions(); ++partition) {
    const uint64_t hash = store_.leaves().partition_hash(partition).low;
    const bool is_quiet = std::exchange(hashes_[partition], hash) == hash;
    if (is_quiet && now >= paid_at_ && table.needs_saving(partition)) to_save_.insert(partition);
  }
}

// The rows carry the hash of the committed records that they show. So it doesn't matter what else the batch
// changes.
size_t MapSaver::save(Partition partition) {
  BucketMap& map = store_.bucket_map();
  if (!map.table().needs_saving(partition)) return 0;
  const SavedPartition rows = saved_rows_of(map.table(), partition);
  if (rows.value.empty()) {
    store_.stage_erasure(Family::kDigests, rows.key);
  } else {
    store_.stage(Family::kDigests, rows.key, rows.value);
  }
  map.note_saved(partition);
  return rows.key.size() + rows.value.size();
}

}  // namespace ringkv
