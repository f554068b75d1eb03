// Makes the reads of backups give way to clients, as tasks do (docs/tasks.md#pace). Each read is paid for by
// a rest, during which further ones wait here. No read waits for more than a quarter of its time, so a backup
// always goes on.
//
// All calls happen on the loop thread.
#pragma once

#include <deque>
#include <functional>
#include <utility>

#include "base/time.h"
#include "replication/protocol/disk_work.h"

namespace ringkv {

class BackupPace {
 public:
  // Returns the rest that pays for the work. It is zero in a cluster without clients.
  using Charge = std::function<Duration(const DiskWork&)>;

  explicit BackupPace(Charge charge) : charge_(std::move(charge)) {}

  // `start` is called now or later.
  void add(Time deadline, std::function<void()> start, Time now);
  // `pin_age` is zero for a read of the live store.
  void on_read(const DiskWork& work, Duration pin_age, Time now);
  void tick(Time now);
  bool has_waiting() const { return !waiting_.empty(); }
  void clear() { waiting_.clear(); }

 private:
  struct Waiting {
    Time latest_start;
    std::function<void()> start;
  };

  void start_first();

  const Charge charge_;
  std::deque<Waiting> waiting_;
  Time rests_until_ = Time::min();
};

}  // namespace ringkv
