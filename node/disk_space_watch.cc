#include "node/disk_space_watch.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/text.h"
#include "storage/compaction.h"

namespace ringkv {
namespace {

constexpr Duration kDiskCheckPause = std::chrono::milliseconds(100);
// While the node writes nothing and its disk has room.
constexpr Duration kIdleDiskCheckPause = std::chrono::seconds(1);
constexpr uint64_t kDiskReserveBytesMax = uint64_t{1} << 30;
constexpr uint64_t kSmallDiskReserveBytes = uint64_t{128} << 20;
constexpr uint64_t kDiskReserveShare = 20;  // a twentieth of the disk

GarbageTrigger::Live live_data_of(const Life& life) {
  return {.keys = life.store().leaves().keys(), .bytes = life.store().leaves().bytes()};
}

GarbageTrigger::Live live_hints_of(const Life& life) {
  const HintCount total = life.hints().total();
  return {.keys = total.hints, .bytes = total.bytes};
}

}  // namespace

void DiskSpaceWatch::on_opened(Life& life, const Life::DiskSpace& space) {
  measuring_ = false;  // the previous boot's measurement never comes back
  reclaims_seen_ = 0;
  if (!garbage_trigger_) {
    // The indexes can be larger than the records, and are no garbage.
    std::map<std::string, uint64_t> figures = life.engine().statistics();
    const uint64_t of_others = figures["index_table_bytes"] + figures["hint_table_bytes"];
    garbage_trigger_.emplace(live_data_of(life),
                             std::max(stored_bytes(life.engine()), of_others) - of_others);
    hint_garbage_trigger_.emplace(live_hints_of(life), figures["hint_table_bytes"]);
  }
  keep_reserve(life, space);
}

void DiskSpaceWatch::on_tick(Life& life, Time now) {
  const bool is_idle = life.commits() == commits_seen_ && life.coordinator().puts_refused().empty();
  if (measuring_ || now < measured_at_ + (is_idle ? kIdleDiskCheckPause : kDiskCheckPause)) return;
  commits_seen_ = life.commits();
  measured_at_ = now;
  measuring_ = true;
  life.measure_disk([this, &life](Life::DiskSpace space) {
    measuring_ = false;
    if (!settings_.is_serving()) return;
    keep_reserve(life, space);
    reclaim_if_due(life, space);
    reclaim_hints_if_due(life, space);
  });
}

// The next boot starts an interrupted rewrite again, unless it would run out of space again.
void DiskSpaceWatch::on_failed(const Life& life, const Status& why) {
  if (!life.is_reclaiming() || why.code() == StatusCode::kOutOfSpace) return;
  reclaim_trigger_ = {};
  overwrite_trigger_ = {};
}

void DiskSpaceWatch::simulate_full(Life& life, bool full) {
  simulates_full_ = full;
  keep_reserve(life, space_);
}

// The write buffers must still fit into table files. On a small disk they are more than 5 % of it.
// A rewrite must fit too, and may take 32 memtables (storage/rocksdb/rocksdb_sizes.cc).
uint64_t DiskSpaceWatch::reserve_of(const Life::DiskSpace& space) const {
  if (settings_.reserve_bytes != 0) return settings_.reserve_bytes;
  const uint64_t memtable = settings_.write_buffer_bytes * 2 / 3;
  const uint64_t least = std::min({kSmallDiskReserveBytes, space.size_bytes / 8, 32 * memtable});
  const uint64_t share =
      std::max({space.size_bytes / kDiskReserveShare, settings_.write_buffer_bytes, least});
  return std::min({std::max(kDiskReserveBytesMax, 32 * memtable), share, space.size_bytes / 2});
}

void DiskSpaceWatch::keep_reserve(Life& life, const Life::DiskSpace& space) {
  space_ = space;
  const uint64_t reserve = reserve_of(space);
  const bool refused = !life.coordinator().puts_refused().empty();
  if (simulates_full_) {
    life.refuse_puts(cat("the disk of ", settings_.name, " counts as full until `kvctl fault disk-full ",
                         settings_.name, " off`"));
  } else if (space.free_bytes < reserve) {
    life.refuse_puts(cat(
        "the disk of ", settings_.name, " has ", human_bytes(space.free_bytes),
        " free, below its reserve of ", human_bytes(reserve),
        ": free some space, or delete keys. With less than ",
        human_bytes(rewrite_room_bytes(space.size_bytes)),
        " free, delete enough that the remaining data fits into the free space. Puts resume automatically"));
  } else if (refused) {
    life.take_puts();
    log_.info("storage", cat("puts are accepted again: ", human_bytes(space.free_bytes), " free"));
  }
  if (const std::string& why = life.coordinator().puts_refused(); !refused && !why.empty())
    log_.warning("storage", cat("puts are refused: ", why));
}

bool DiskSpaceWatch::has_much_garbage(const Life& life) {
  if (!garbage_trigger_) return false;
  if (std::exchange(reclaims_seen_, life.reclaims_begun()) != life.reclaims_begun())
    garbage_trigger_->on_rewrite(live_data_of(life));
  return garbage_trigger_->is_due(live_data_of(life), measured_at_);
}

// This holds on a full disk too, where overwrites would otherwise stay refused for good.
bool DiskSpaceWatch::has_many_overwrites(const Life& life, const Life::DiskSpace& space) {
  const uint64_t live_bytes = life.store().leaves().bytes();
  if (space.free_bytes <= ReclaimTrigger::room_needed(live_bytes, space.size_bytes)) return false;
  return overwrite_trigger_.is_due(
      {.live_bytes = live_bytes,
       .stored_bytes = space.stored_bytes,
       .blob_bytes = space.blob_bytes,
       .blob_garbage_bytes = space.blob_garbage_bytes,
       .spare_bytes = space.free_bytes - std::min(space.free_bytes, reserve_of(space)),
       .disk_bytes = space.size_bytes});
}

void DiskSpaceWatch::reclaim_if_due(Life& life, const Life::DiskSpace& space) {
  const uint64_t live_bytes = life.store().leaves().bytes();
  // The new files must not push the disk below its reserve, where puts are refused.
  const bool is_worthwhile =
      has_much_garbage(life) &&
      space.free_bytes > reserve_of(space) + ReclaimTrigger::room_needed(live_bytes, space.size_bytes);
  if (life.is_reclaiming() || life.pins().size() > 0) return;  // A pin would keep the deleted data.
  if (!reclaim_trigger_.is_due({live_bytes, space.free_bytes, reserve_of(space), space.size_bytes}) &&
      !is_worthwhile && !has_many_overwrites(life, space))
    return;
  log_.info("storage", "compacting the store to free the disk space of deleted data");
  life.reclaim_all();
}

// This runs on a full disk too, if the remaining hints and the write buffers fit.
void DiskSpaceWatch::reclaim_hints_if_due(Life& life, const Life::DiskSpace& space) {
  const GarbageTrigger::Live live = live_hints_of(life);
  if (!hint_garbage_trigger_->is_due(live, measured_at_) || life.is_reclaiming() || life.pins().size() > 0)
    return;
  if (space.free_bytes <=
      ReclaimTrigger::room_needed(live.bytes + settings_.write_buffer_bytes, space.size_bytes))
    return;
  hint_garbage_trigger_->on_rewrite(live);
  life.reclaim_hints();
}

void DiskSpaceWatch::add_to(Metrics& metrics) const {
  metrics.gauge("disk.reserve_bytes", reserve_of(space_), "Puts are refused while fewer bytes are free.");
  metrics.gauge("disk.free_bytes", simulates_full_ ? 0 : space_.free_bytes,
                "Free bytes on the data directory's disk.");
}

}  // namespace ringkv
