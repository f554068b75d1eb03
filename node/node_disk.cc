// A disk that fails or is damaged ends a life, and the store is opened again; one that fills refuses puts.
#include <algorithm>
#include <utility>

#include "base/text.h"
#include "node/node.h"

namespace ringkv {
namespace {

constexpr Duration kReopenPause = std::chrono::seconds(1);
// Each such try reads all table files.
constexpr Duration kReopenDamagedPause = std::chrono::minutes(1);
// What RocksDB's checksums don't see, a record of ours that doesn't decode, no setting aside mends.
constexpr Duration kUndamagedHolds = std::chrono::hours(1);
constexpr uint64_t kDiskReserveBytesMax = uint64_t{1} << 30;
constexpr uint64_t kDiskReserveShare = 20;  // a twentieth of the disk

// What is in the write buffers must still find room in table files, and on a small disk it is more than 5 %.
uint64_t disk_reserve_of(const Node::Settings& settings, uint64_t size_bytes) {
  if (settings.disk_reserve_bytes != 0) return settings.disk_reserve_bytes;
  const uint64_t share = std::max(size_bytes / kDiskReserveShare, settings.write_buffer_bytes);
  return std::min({kDiskReserveBytesMax, share, size_bytes / 2});
}

}  // namespace

void Node::on_opened(Result<OpenedStore> opened) {
  opening_ = false;
  Status status = opened.status();
  if (status.ok()) log_losses(*opened);
  if (status.ok()) status = enter_cluster(*opened);
  if (status.ok()) return;
  if (ready_) return fail_start(std::move(status));
  environment_.log.error("node", cat("the store can't be opened yet: ", status.message()));
  failure_ = status.message();
  const bool damaged = status.code() == StatusCode::kCorruption;
  // This try may have set the files aside: that the next finds none would prove nothing. What is left is met
  // again.
  if (!damaged) open_mode_ = OpenMode::kPlain;
  reopen_at_ = environment_.clock.now() + (damaged ? kReopenDamagedPause : kReopenPause);
}

void Node::log_losses(const OpenedStore& opened) {
  if (std::exchange(open_mode_, OpenMode::kPlain) == OpenMode::kSetDamagedAside && opened.lost.empty()) {
    found_undamaged_at_ = environment_.clock.now();
    environment_.log.warning("storage", "all table files were read and none is damaged");
  }
  for (const OpenedEngine::LostRange& range : opened.lost) {
    if (range.file.empty()) {
      ++misfits_;
      environment_.log.error("storage", cat(range.why, ": the other owners' copies are fetched"));
      continue;
    }
    ++damaged_files_;
    const char* what = range.family == Family::kHints     ? "hints for other nodes are lost with it"
                       : range.family == Family::kDigests ? "what it held is made anew"
                                                          : "the other owners' copies are fetched";
    environment_.log.error(
        "storage", cat("a table file was damaged (", range.why, ") and is now ", range.file, ": ", what,
                       ", from key ", display_key(range.first), " to ", display_key(range.last)));
  }
  const bool has_lost = !opened.lost.empty() || !opened.log_damage.empty();
  if (opened.wholeness.incomplete() > 0 && has_lost) {
    environment_.log.warning(
        "storage",
        cat(opened.wholeness.incomplete(), " partitions aren't served for reads until rounds ",
            "with their other owners have ended; where there are none any more: kvctl repair --accept-loss"));
  }
}

// A failed append or fsync: what is on disk is known only after a reopen, so nothing more is acknowledged
// until then. A compaction that met a damaged file fails writes too. Or a scrub has found records lost.
void Node::on_failed(const Status& why) {
  const Time now = environment_.clock.now();
  if (why.code() == StatusCode::kCorruption && may_hold_damage(now)) open_mode_ = OpenMode::kSetDamagedAside;
  failure_ = why.message();
  environment_.log.error("storage", cat("fenced until the store is opened anew: ", why.message()));
  end_life(Status(why.code(), cat("the store failed: ", why.message())));
}

// True: this life ends, and the next one begins without the file. Else what can't be read is answered as
// such.
bool Node::on_damaged(const Status& why) {
  if (failing_ || stopping_ || !ended_.ok()) return failing_;
  if (!may_hold_damage(environment_.clock.now())) {
    if (std::exchange(damage_logged_, why.message()) != why.message()) {
      environment_.log.error("storage",
                             cat("can't be read, though no table file is damaged: ", why.message()));
    }
    return false;
  }
  open_mode_ = OpenMode::kSetDamagedAside;
  failure_ = why.message();
  environment_.log.error("storage", cat("reopened to set a damaged file aside: ", why.message()));
  end_life(unavailable(cat(identity_.name, " sets a damaged file aside: ask another node, or again soon")));
  return true;
}

bool Node::may_hold_damage(Time now) const {
  return !found_undamaged_at_ || now >= *found_undamaged_at_ + kUndamagedHolds;
}

void Node::end_life(const Status& reason) {
  ++fences_;
  failing_ = true;
  // The next life begins it again, unless it would run out of room again.
  if (life_->is_reclaiming() && reason.code() != StatusCode::kOutOfSpace) reclaim_trigger_ = {};
  life_->fail_all(reason);
  // A start that was refused has none, and its last write may fail yet.
  if (member_ != nullptr) {
    member_->fail_all(unknown_outcome(reason.message()));
    member_->end_roll_call(unavailable(reason.message()));
  }
  // What was sent to this life and is still under way must not come to the next one as if it were new.
  door_.close_all(reason.message());
  peer_door_.close_all();
  links_.close_all();
  reopen_at_ = environment_.clock.now();
}

void Node::reopen_when_quiet(Time now) {
  if (opening_ || stopping_ || !ended_.ok() || now < reopen_at_ ||
      (life_ != nullptr && (!failing_ || life_->off_loop())))
    return;
  open();
}

void Node::check_disk() {
  if (!serving() || stopping_ || disk_check_under_way_) return;
  disk_checked_at_ = environment_.clock.now();
  disk_check_under_way_ = true;
  life_->measure_disk([this](Life::DiskSpace space) {
    disk_check_under_way_ = false;
    if (serving()) on_disk_checked(space.free_bytes, space.size_bytes);
  });
}

void Node::on_disk_checked(uint64_t free_bytes, uint64_t size_bytes) {
  disk_free_bytes_ = free_bytes;
  const uint64_t reserve = disk_reserve_of(settings_, size_bytes);
  const bool refused = !life_->coordinator().puts_refused().empty();
  if (free_bytes < reserve) {
    life_->refuse_puts(cat("the disk of ", identity_.name, " has ", human_bytes(free_bytes),
                           " free, below its reserve of ", human_bytes(reserve),
                           ": free some space, or delete keys (with less than 512 MiB free, so many that the "
                           "rest fits into that); puts are taken again by themselves"));
    if (!refused)
      environment_.log.warning("storage", cat("puts are refused: ", life_->coordinator().puts_refused()));
  } else if (refused) {
    life_->take_puts();
    environment_.log.info("storage", cat("puts are taken again: ", human_bytes(free_bytes), " free"));
  }
  // Not before the others have taken this life: a start that they refuse would wait for the rewriting.
  if (!greeted_ || life_->is_reclaiming() ||
      !reclaim_trigger_.is_due({life_->store().leaves().bytes(), free_bytes, reserve}))
    return;
  environment_.log.info("storage", "the store is rewritten, so that what was deleted gives its disk back");
  life_->reclaim_all();
}

}  // namespace ringkv
