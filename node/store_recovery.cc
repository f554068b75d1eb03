#include "node/store_recovery.h"

#include <utility>

#include "base/text.h"

namespace ringkv {
namespace {

constexpr Duration kReopenPause = std::chrono::seconds(1);
// Each try after damage reads all table files.
constexpr Duration kReopenDamagedPause = std::chrono::minutes(1);
// A disk may stay full for days, and the log may be on it.
constexpr Duration kFullDiskLogPause = std::chrono::minutes(1);
// Setting files aside can't mend a record that passes RocksDB's checksums but doesn't decode. Once all files
// were found undamaged, further unreadable records cause no reopening for this long.
constexpr Duration kUndamagedHolds = std::chrono::hours(1);

}  // namespace

void StoreRecovery::on_failed(const Status& why) {
  if (why.code() == StatusCode::kCorruption && may_hold_damage()) open_mode_ = OpenMode::kSetDamagedAside;
  log_.error("storage",
             cat("the store has failed, and this node serves no requests until it has reopened it: ",
                 why.to_string()));
  reopen_because(why);
}

bool StoreRecovery::on_damaged(const Status& why) {
  if (!may_hold_damage()) {
    if (std::exchange(damage_logged_, why.message()) != why.message())
      log_.error("storage", cat("a read failed, although no table file is damaged: ", why.message()));
    return false;
  }
  open_mode_ = OpenMode::kSetDamagedAside;
  log_.error("storage", cat("reopening the store to set a damaged file aside: ", why.message()));
  reopen_because(why);
  return true;
}

bool StoreRecovery::may_hold_damage() const {
  return !found_undamaged_at_ || clock_.now() >= *found_undamaged_at_ + kUndamagedHolds;
}

void StoreRecovery::reopen_because(const Status& why) {
  ++fences_;
  failure_ = why.message();
  out_of_space_ = why.code() == StatusCode::kOutOfSpace;
  reopen_at_ = clock_.now();
}

void StoreRecovery::on_opened(const OpenedStore& opened) {
  out_of_space_ = false;
  if (std::exchange(open_mode_, OpenMode::kPlain) == OpenMode::kSetDamagedAside && opened.lost.empty()) {
    found_undamaged_at_ = clock_.now();
    log_.warning("storage", "all table files were read and none is damaged");
  }
  for (const OpenedEngine::LostRange& range : opened.lost) {
    if (range.file.empty()) {
      ++misfits_;
      log_.error("storage", cat(range.why, ": fetching the data from the other owners"));
      continue;
    }
    ++damaged_files_;
    const char* what = range.family == Family::kHints     ? "the hints that it held for other nodes are lost"
                       : range.family == Family::kIndexes ? "building the indexes again"
                       : range.family == Family::kDigests ? "rebuilding the Merkle tree data that it held"
                                                          : "fetching the data from the other owners";
    const std::string event =
        range.file.ends_with(".blob")
            ? cat("large values in a blob file were damaged (", range.why, "); the file is kept as ",
                  range.file)
            : cat("a table file was damaged (", range.why, ") and was moved to ", range.file);
    log_.error("storage", cat(event, ": ", what, ", from key ", display_key(range.first), " to ",
                              display_key(range.last)));
  }
  const bool has_lost = !opened.lost.empty() || !opened.log_damage.empty();
  if (opened.wholeness.incomplete() > 0 && has_lost) {
    log_.warning("storage", cat(opened.wholeness.incomplete(),
                                " partitions serve no reads until they have caught up from their other "
                                "owners. If no other owner is left, run `kvctl repair --accept-loss`"));
  }
  log_was_damaged_ = !opened.log_damage.empty();
  if (log_was_damaged_) log_.error("storage", cat("the write-ahead log was damaged: ", opened.log_damage));
}

void StoreRecovery::on_reopen_failed(const Status& why) {
  out_of_space_ = why.code() == StatusCode::kOutOfSpace;
  if (!out_of_space_) {
    log_.error("node", cat("the store can't be opened yet: ", why.message()));
  } else if (clock_.now() >= log_full_disk_at_) {
    log_full_disk_at_ = clock_.now() + kFullDiskLogPause;
    log_.error("node", cat("waiting for disk space; the node will resume automatically: ", why.to_string()));
  }
  failure_ = why.message();
  const bool damaged = why.code() == StatusCode::kCorruption;
  // This try may have set the files aside already, so it would prove nothing if the next one found none.
  if (!damaged) open_mode_ = OpenMode::kPlain;
  reopen_at_ = clock_.now() + (damaged ? kReopenDamagedPause : kReopenPause);
}

void StoreRecovery::add_to(Metrics& metrics) const {
  metrics.counter("store.fences", fences_, "Times that the store was closed after a failure.");
  metrics.gauge("store.log_damaged", log_was_damaged_ ? 1 : 0,
                "1 if the latest opening found the log damaged.");
  metrics.counter("store.damaged_files", damaged_files_, "Damaged table and blob files that were set aside.");
  metrics.counter("store.misfits", misfits_, "Key ranges whose records didn't match their Merkle leaves.");
}

}  // namespace ringkv
