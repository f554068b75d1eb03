// Background work that walks stored data in bounded steps. The class Tasks (replication/tasks/tasks.h)
// decides when each step begins.
//
// All calls happen on the loop thread.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/time.h"
#include "replication/protocol/disk_work.h"
#include "replication/protocol/messages.h"

namespace ringkv {

// One row of `kvctl tasks`. The fields are those of TaskInfo (ringkv/admin_reports.h).
struct TaskProgress {
  std::string kind;
  std::string subject = {};
  double share_done = 0;
  uint64_t bytes_read = 0;  // since any fixed time
  bool is_blocked = false;  // The disk is nearly full.
};

class Task {
 public:
  enum class Urgency : uint8_t {
    kCanWait,
    kNeeded,    // A pause doesn't hold it.
    kFreesDisk  // The disk is nearly full, so the task isn't paced either.
  };

  virtual ~Task() = default;

  virtual Urgency urgency() const { return Urgency::kCanWait; }
  // Returns Time::max() while a step is under way. It is called after every commit, so it must be cheap.
  virtual Time step_due_at() const = 0;
  // Begins at most one step.
  virtual void step(Moment moment, MessageOutbox& outbox) = 0;
  // Returns nothing if there is no work.
  virtual std::vector<TaskProgress> describe() const = 0;

  // Returns the work that has been done since the last call.
  DiskWork take_work() { return std::exchange(unpaid_, {}); }
  uint64_t bytes_read() const { return bytes_read_; }

 protected:
  void count_work(const DiskWork& work) {
    unpaid_ += work;
    bytes_read_ += work.bytes;
  }

 private:
  DiskWork unpaid_;
  uint64_t bytes_read_ = 0;
};

}  // namespace ringkv
