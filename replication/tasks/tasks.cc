#include "replication/tasks/tasks.h"

#include <algorithm>
#include <chrono>

#include "base/check.h"
#include "base/environment/loop.h"
#include "base/plants.h"
#include "ringkv/admin_reports.h"

namespace ringkv {
namespace {

// One step over very large values must not hold all tasks for minutes.
constexpr Duration kTaskRestMax = std::chrono::seconds(2);
constexpr uint32_t kSecondsOfTaskRate = 3;
constexpr uint32_t kSecondsOfTaskForecast = 20;

}  // namespace

// A rest ends only at a tick, so the time since its end counts towards the next one.
void Tasks::pay_for_work(Time now) {
  for (Task* task : tasks_) {
    const DiskWork work = task->take_work();
    if (work == DiskWork() || !has_clients_ || task->urgency() == Task::Urgency::kFreesDisk) continue;
    if (planted(Plant::kUnpacedTasks)) continue;
    rests_until_ = std::max(rests_until_, now - kLoopTick) + std::min(pace_.charge_task(work), kTaskRestMax);
  }
}

bool Tasks::can_pause(const Task& task) {
  if (planted(Plant::kPauseHoldsAll)) return true;
  return task.urgency() == Task::Urgency::kCanWait;
}

Time Tasks::due_at(const Task& task) const {
  const Time due = task.step_due_at();
  if (due == Time::max() || task.urgency() == Task::Urgency::kFreesDisk) return due;
  return std::max({due, rests_until_, can_pause(task) ? paused_until_ : Time::min()});
}

void Tasks::tick(Moment moment, MessageOutbox& outbox) {
  if (is_stopped_) return;
  pay_for_work(moment.now);
  for (Task* task : tasks_) {
    if (moment.now >= due_at(*task)) outbox.apart([&] { task->step(moment, outbox); });
  }
}

Time Tasks::tick_due_at() const {
  Time due = Time::max();
  if (is_stopped_) return due;
  for (const Task* task : tasks_) due = std::min(due, due_at(*task));
  return due;
}

void Tasks::Trend::add(const TaskProgress& progress, Time now) {
  const double passed = std::chrono::duration<double>(now - measured_at).count();
  if (passed <= 0) return;
  CHECK(progress.share_done >= share_done && progress.bytes_read >= bytes_read);
  seconds = std::min(seconds + 1, kSecondsOfTaskForecast);
  share_per_second += ((progress.share_done - share_done) / passed - share_per_second) / seconds;
  bytes_per_second += (static_cast<double>(progress.bytes_read - bytes_read) / passed - bytes_per_second) /
                      std::min(seconds, kSecondsOfTaskRate);
  measured_at = now;
  share_done = progress.share_done;
  bytes_read = progress.bytes_read;
}

// Work that is new, has begun again or is paused has no trend yet.
void Tasks::on_second(uint64_t requests, Time now) {
  has_clients_ = requests >= TransferPace::kRequestsFew;
  if (!has_clients_) rests_until_ = Time::min();
  Trends before = std::exchange(trends_, {});
  for (const Task* task : tasks_) {
    if (now < paused_until_ && can_pause(*task)) continue;
    for (const TaskProgress& progress : task->describe()) {
      const std::pair name(progress.kind, progress.subject);
      Trend trend{now, progress.share_done, progress.bytes_read};
      const auto known = before.find(name);
      if (known != before.end() && known->second.share_done <= progress.share_done &&
          known->second.bytes_read <= progress.bytes_read) {
        trend = known->second;
        trend.add(progress, now);
      }
      trends_.emplace(name, trend);
    }
  }
}

TaskReport Tasks::report(Time now) const {
  TaskReport report;
  const bool is_paused = now < paused_until_;
  if (is_paused) report.paused_seconds = std::chrono::ceil<std::chrono::seconds>(paused_until_ - now).count();
  for (const Task* task : tasks_) {
    for (const TaskProgress& progress : task->describe()) {
      TaskInfo& info = report.tasks.emplace_back(
          TaskInfo{.kind = progress.kind, .subject = progress.subject, .share_done = progress.share_done});
      const bool is_held = is_paused && can_pause(*task);
      info.state = is_held ? "paused" : progress.is_blocked ? "disk-full" : "running";
      const auto trend = trends_.find({progress.kind, progress.subject});
      if (is_held || progress.is_blocked || trend == trends_.end()) continue;
      info.bytes_per_second = static_cast<uint64_t>(trend->second.bytes_per_second);
      if (trend->second.share_per_second > 0)
        info.seconds_left = (1 - progress.share_done) / trend->second.share_per_second;
    }
  }
  return report;
}

}  // namespace ringkv
