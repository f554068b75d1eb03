#include "node/data_plane/backup_pace.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/environment/loop.h"
#include "base/plants.h"

namespace ringkv {
namespace {

// Reads that couldn't wait must not leave a rest that outlasts their backup.
constexpr Duration kBackupRestMax = std::chrono::seconds(1);
// A backup loses its moment after a day.
constexpr Duration kBackupGivesWayFor = std::chrono::hours(6);

}  // namespace

void BackupPace::add(Time deadline, std::function<void()> start, Time now) {
  waiting_.push_back(
      {now + std::clamp<Duration>((deadline - now) / 4, {}, kBackupRestMax), std::move(start)});
  tick(now);
}

// A rest ends only at a tick, so the time since its end counts towards the next one.
void BackupPace::on_read(const DiskWork& work, Duration pin_age, Time now) {
  Duration rest = charge_(work);
  if (pin_age >= kBackupGivesWayFor || planted(Plant::kUnpacedBackup)) rest = {};
  if (rest == Duration()) {
    rests_until_ = Time::min();
    while (!waiting_.empty()) start_first();
    return;
  }
  rests_until_ = std::min(std::max(rests_until_, now - kLoopTick) + rest, now + kBackupRestMax);
  tick(now);
}

// After a rest only one read starts, because its cost is known only when it has ended.
void BackupPace::tick(Time now) {
  if (!waiting_.empty() && now >= rests_until_) start_first();
  const auto is_overdue = [now](const Waiting& read) { return now >= read.latest_start; };
  while (std::any_of(waiting_.begin(), waiting_.end(), is_overdue)) start_first();
}

void BackupPace::start_first() {
  const std::function<void()> start = std::move(waiting_.front().start);
  waiting_.pop_front();
  start();
}

}  // namespace ringkv
