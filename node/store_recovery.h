// Decides how and when a node's store is opened again after a failed write or a damaged file, and logs and
// counts what was lost. Node does the closing and the opening.
//
// All calls happen on the loop thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/environment/log.h"
#include "base/statistics/metrics.h"
#include "base/time.h"
#include "node/data_plane/store_opener.h"

namespace ringkv {

class StoreRecovery {
 public:
  StoreRecovery(const Clock& clock, Log& log) : clock_(clock), log_(log) {}

  // An append or fsync has failed, a compaction has met a damaged file, or a scrub has found that records are
  // lost.
  // What is on disk is known only after reopening, so the caller must stop acknowledging.
  void on_failed(const Status& why);
  // A read has met damage. Returns true if the store must be reopened to set a file aside.
  bool on_damaged(const Status& why);

  bool may_reopen(Time now) const { return now >= reopen_at_; }
  OpenMode open_mode() const { return open_mode_; }
  void on_opened(const OpenedStore& opened);
  void on_reopen_failed(const Status& why);

  // Returns the reason for the latest reopening, or an empty string if there was none.
  const std::string& failure() const { return failure_; }
  // Returns true while the store is closed because its disk is full.
  bool is_out_of_space() const { return out_of_space_; }
  void add_to(Metrics& metrics) const;

 private:
  bool may_hold_damage() const;
  void reopen_because(const Status& why);

  const Clock& clock_;
  Log& log_;

  std::string failure_;
  bool out_of_space_ = false;
  Time log_full_disk_at_{};
  Time reopen_at_{};
  OpenMode open_mode_ = OpenMode::kPlain;   // for the next opening
  std::optional<Time> found_undamaged_at_;  // when all table files were last read without an error
  std::string damage_logged_;

  bool log_was_damaged_ = false;  // at the latest opening
  uint64_t fences_ = 0;
  uint64_t misfits_ = 0;
  uint64_t damaged_files_ = 0;
};

}  // namespace ringkv
