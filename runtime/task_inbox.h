// The tasks that were posted to a loop. A post makes a system call only if a thread sleeps in the poller.
#pragma once

#include <array>
#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "base/environment/time_slice.h"
#include "base/time.h"
#include "runtime/socket_poller.h"

namespace ringkv {

class TaskInbox {
 public:
  // The tasks of one origin run in order. Those of the runtime's own threads don't wait for the program's,
  // because every client needs its commits and reads.
  enum class Origin : uint8_t { kRuntime, kProgram };

  // A turn runs no more tasks of one origin. Callers that never pause must not keep answers back.
  static constexpr size_t kTasksATurn = 512;

  TaskInbox(const SocketPoller& poller, Turns& turns)
      : poller_(poller), queues_{Queue{TimeSlice(turns)}, Queue{TimeSlice(turns)}} {}

  // Any thread may call these four.
  bool has_posted() const { return has_posted_; }
  void post(Origin origin, std::function<void()> task);
  // Like SocketPoller::wait(), but it also ends when a task has been posted.
  std::span<const SocketPoller::Event> wait_in_poller(SocketPoller::Events& room,
                                                      std::optional<Duration> timeout);
  // Waits without the poller. Returns false if no task was posted in that time.
  bool wait_for_post(Duration timeout);

  // These two need the loop's lock.
  bool has_tasks() const { return has_posted_ || !queues_[0].tasks.empty() || !queues_[1].tasks.empty(); }
  // Runs one turn's share of the tasks.
  void run();

 private:
  struct Queue {
    TimeSlice slice;
    std::deque<std::function<void()>> tasks = {};
  };
  using Posts = std::vector<std::pair<Origin, std::function<void()>>>;

  void take_posted();
  void run(Queue& queue);

  const SocketPoller& poller_;
  std::mutex mutex_;
  std::condition_variable posted_to_;
  Posts posted_;  // under the mutex
  // A poster sets the first and then reads the second. A sleeper does the opposite, so one sees the other.
  std::atomic<bool> has_posted_ = false;
  std::atomic<int> sleepers_ = 0;
  Posts taken_;                  // It keeps its memory for the next posts.
  std::array<Queue, 2> queues_;  // by origin
};

}  // namespace ringkv
