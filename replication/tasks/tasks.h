// Gives a node's tasks their turns, within one budget (docs/tasks.md).
//
// Beside clients, the work of each step is paid for by a rest at the pace that they bear. After a rest, every
// task that is due takes one step, so none can hold up another. Without clients there are no rests.
//
// This core does no I/O. All calls happen on the loop thread.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "replication/convergence/transfer_pace.h"
#include "replication/protocol/core.h"
#include "replication/protocol/task.h"

namespace ringkv {

struct TaskReport;

class Tasks final : public ProtocolCore {
 public:
  // The pace and the tasks outlive this object.
  Tasks(TransferPace& pace, std::vector<Task*> tasks) : pace_(pace), tasks_(std::move(tasks)) {}

  // Call this also after each commit and each background read, so that the next step needn't wait for a tick.
  void tick(Moment moment, MessageOutbox& outbox) override;
  Time tick_due_at() const override;

  // `requests` counts what this node has served for clients since the last call, also as a replica.
  void on_second(uint64_t requests, Time now);
  void pause_until(Time until) { paused_until_ = until; }
  // No further step begins.
  void stop() { is_stopped_ = true; }

  TaskReport report(Time now) const;

 private:
  // The rates are averages over the last seconds.
  struct Trend {
    Time measured_at;
    double share_done = 0;
    uint64_t bytes_read = 0;
    uint32_t seconds = 0;
    double share_per_second = 0;
    double bytes_per_second = 0;

    void add(const TaskProgress& progress, Time now);
  };
  using Trends = std::map<std::pair<std::string, std::string>, Trend>;  // by kind and subject

  void pay_for_work(Time now);
  static bool can_pause(const Task& task);
  Time due_at(const Task& task) const;

  TransferPace& pace_;
  const std::vector<Task*> tasks_;
  bool has_clients_ = false;
  bool is_stopped_ = false;
  Time rests_until_ = Time::min();
  Time paused_until_ = Time::min();
  Trends trends_;
};

}  // namespace ringkv
