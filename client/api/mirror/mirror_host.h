// The base of a store that can have mirrors. They share one timer thread, which starts with the first of
// them.
#pragma once

#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "base/environment/forks.h"
#include "ringkv/status.h"

namespace ringkv {

class MirrorFeed;
using MirrorClock = std::chrono::steady_clock;

class MirrorHost {
 public:
  Status add_mirror(const std::shared_ptr<MirrorFeed>& feed);
  // Only the earliest alarm is kept. It wakes all mirrors, at most every 20 ms, and each sets its next one.
  void wake_mirrors_at(MirrorClock::time_point at);

 protected:
  // The store must call this once, before it stops serving.
  void close_mirrors();

 private:
  void run_timer();

  const ProcessMark process_;
  std::mutex mutex_;
  std::condition_variable alarm_changed_;
  std::vector<std::weak_ptr<MirrorFeed>> feeds_;
  MirrorClock::time_point alarm_ = MirrorClock::time_point::max();
  Status closed_;
  std::thread timer_;
};

}  // namespace ringkv
