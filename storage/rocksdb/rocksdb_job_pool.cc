#include "storage/rocksdb/rocksdb_job_pool.h"

#include <pthread.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <iterator>

namespace ringkv {
namespace {

// Threads that flush and compact give way to those that serve: on a small machine that halves the p99 of
// puts. Only a little: at RocksDB's own low priority (nice 19), and at 10, flushes fall behind a full load,
// and writes stop for them.
constexpr int kBackgroundNiceness = 5;

thread_local bool is_thread_of_job_pool = false;

std::atomic<bool> are_pools_held = false;
std::atomic<int> running_jobs = 0;

void run_unless_held(const JobPool::Job& job) {
  ++running_jobs;
  if (!are_pools_held) job.run(job.argument);
  --running_jobs;
}

}  // namespace

JobPool::~JobPool() {
  {
    const std::lock_guard lock(mutex_);
    is_ending_ = true;
  }
  changed_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

void JobPool::start(const char* name, int threads) {
  for (int started = 0; started < threads; ++started)
    ::pthread_setname_np(threads_.emplace_back([this] { work(); }).native_handle(), name);
}

bool JobPool::has_this_thread() { return is_thread_of_job_pool; }

bool JobPool::hold_all(std::chrono::milliseconds patience) {
  are_pools_held = true;
  const auto until = std::chrono::steady_clock::now() + patience;
  while (running_jobs > 0 && std::chrono::steady_clock::now() < until)
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  return running_jobs == 0;
}

void JobPool::add(const Job& job) {
  const std::lock_guard lock(mutex_);
  jobs_.push_back(job);
  changed_.notify_one();
}

int JobPool::cancel(const void* tag) {
  const auto has_tag = [tag](const Job& job) { return job.tag == tag; };
  std::vector<Job> cancelled;
  {
    const std::lock_guard lock(mutex_);
    std::copy_if(jobs_.begin(), jobs_.end(), std::back_inserter(cancelled), has_tag);
    std::erase_if(jobs_, has_tag);
  }
  for (const Job& job : cancelled) {
    if (job.cancel != nullptr) job.cancel(job.argument);
  }
  return static_cast<int>(cancelled.size());
}

void JobPool::work() {
  is_thread_of_job_pool = true;
  // Linux has a nice value for each thread. Where it can't be set, the thread goes on as it was.
  [[maybe_unused]] const int niceness = ::nice(kBackgroundNiceness);
  std::unique_lock lock(mutex_);
  while (true) {
    changed_.wait(lock, [this] { return is_ending_ || !jobs_.empty(); });
    if (jobs_.empty()) return;
    const Job job = jobs_.front();
    jobs_.pop_front();
    lock.unlock();
    run_unless_held(job);
    lock.lock();
  }
}

}  // namespace ringkv
