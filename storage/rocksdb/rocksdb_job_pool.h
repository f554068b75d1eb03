// Runs RocksDB's background jobs of one priority, in the order of their arrival.
//
// RocksDB's own ThreadPool class can't cancel a job, which a manual compaction needs in order to end quickly.
#pragma once

#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>
#include <vector>

namespace ringkv {

class JobPool {
 public:
  struct Job {
    void (*run)(void* argument) = nullptr;
    void* argument = nullptr;
    void* tag = nullptr;
    void (*cancel)(void* argument) = nullptr;  // may be null
  };

  ~JobPool();

  // Call it before all else. Throws std::system_error if a thread can't be started.
  void start(const char* name, int threads);
  int threads() const { return static_cast<int>(threads_.size()); }

  // Whether the caller runs on a thread of any pool.
  static bool has_this_thread();

  // No pool of this process begins a job after this call, so only an exiting process may make it. Returns
  // false if a job still runs after `patience`.
  static bool hold_all(std::chrono::milliseconds patience);

  // Any thread may call these two.
  void add(const Job& job);
  // Cancels the jobs with this tag that have not begun, and returns their number.
  int cancel(const void* tag);

 private:
  void work();

  std::vector<std::thread> threads_;
  std::mutex mutex_;  // guards the fields below
  std::condition_variable changed_;
  std::deque<Job> jobs_;
  bool is_ending_ = false;
};

}  // namespace ringkv
