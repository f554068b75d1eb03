// Threads with one queue of blocking work. One thread always runs. The others start when work would have to
// wait, and end when they are idle.
//
// An idle lane can be borrowed. The borrower then does one piece of work in the lane's place, and queued work
// waits for it. This keeps the order of a lane with one thread.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

namespace ringkv {

class WorkLane {
 public:
  using Task = std::function<void()>;

  // The lane notices an overdue loan after one to two times this. It stops looking when no loans are made.
  static constexpr std::chrono::milliseconds kLoanOverdueAfter{50};
  // This is shorter than the pauses of an idle node's periodic reads, which would keep spare threads alive.
  static constexpr std::chrono::milliseconds kSpareThreadEndsAfter{500};

  // A thread of the lane calls `on_overdue` when a borrower has not come back.
  void start(const std::string& name, unsigned threads_max, Task on_overdue = {});
  // Ends the threads after the queued work.
  void stop();

  // A sleeping thread takes the task only after wake(). Both need the loop's lock.
  void push(Task task);
  void wake();

  // Fails if work is queued or running, or if the lane is borrowed already.
  bool try_borrow();
  void give_back();

 private:
  struct Worker {
    std::thread thread;
    bool is_alive = false;  // under the mutex
  };

  void start_worker(Worker& worker);
  void add_workers();
  void work(Worker& self);
  void wait(std::unique_lock<std::mutex>& lock);

  Task on_overdue_;
  std::string name_;
  std::vector<Worker> workers_;
  size_t unannounced_ = 0;

  std::mutex mutex_;  // guards the rest
  std::condition_variable ready_;
  std::deque<Task> tasks_;
  size_t alive_ = 0;
  size_t running_ = 0;
  uint64_t loans_ = 0;
  bool is_borrowed_ = false;
  bool watches_loans_ = false;
  bool stopping_ = false;
};

}  // namespace ringkv
