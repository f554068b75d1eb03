// Carries out the disk reads that the cores ask for. A worker does each read, and the result comes back on
// the loop. DiskReads decides when each read starts.
//
// All calls happen on the loop thread.
#pragma once

#include <cstdint>
#include <functional>
#include <utility>
#include <variant>

#include "node/data_plane/backup_pace.h"
#include "node/data_plane/disk_reads.h"
#include "replication/protocol/messages.h"

namespace ringkv {

class LifeReads {
 public:
  struct JobDone {
    DiskJob job;
    Status status = {};
  };
  using Found = std::variant<RecordRead, SliceRead, RangeRead, HintRead, HintsRead, TransientRead, JobDone>;
  using OnRead = std::function<void(Found&&)>;

  LifeReads(const Clock& clock, DiskReads::Run run, OnRead on_read, BackupPace::Charge charge)
      : clock_(clock),
        reads_(clock, std::move(run)),
        backup_pace_(std::move(charge)),
        on_read_(std::move(on_read)) {}

  // A client waits for these reads.
  void read(ReadRecord read);
  void read(ReadSlice read);
  // The pin must stay until `then` is called, or until clear() was called and all workers have ended.
  void read_pin(Engine& pin, Duration age, ReadSlice read, std::function<void(SliceRead)> then) {
    read_for_backup(&pin, age, std::move(read), std::move(then));
  }
  // These reads run in the background.
  void read(ReadRange read);
  void read(ReadHint read);
  void read(ReadHints read);
  void read(ReadTransient read);

  void read(DiskJob job);

  // See DiskReads.
  void on_turn_end() { reads_.on_turn_end(); }
  bool has_waiting_clients() const { return reads_.has_waiting_clients(); }
  void clear() {
    reads_.clear();
    backup_pace_.clear();
  }

  // See BackupPace.
  void on_tick(Time now) { backup_pace_.tick(now); }
  bool has_paced_reads() const { return backup_pace_.has_waiting(); }

 private:
  // Without a pin, it reads the live store.
  void read_for_backup(Engine* pin, Duration pin_age, ReadSlice read, std::function<void(SliceRead)> then);
  template <class Answer, class Work>
  void read_in_background(uint64_t ticket, Work work);

  const Clock& clock_;
  DiskReads reads_;
  BackupPace backup_pace_;
  const OnRead on_read_;
  Token last_token_ = 0;  // of the last record that a worker was asked for
};

}  // namespace ringkv
