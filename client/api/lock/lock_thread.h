// The thread on which a Lock's steps run after a blocking acquire().
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "base/environment/forks.h"
#include "client/api/lock/lock_state.h"
#include "ringkv/lock.h"

namespace ringkv {

class LockThread {
 public:
  LockThread(Store& store, std::string name, LockOptions options);

  // These two are those of Lock. release() must be called before the object is destroyed.
  Result<uint64_t> acquire(std::optional<std::chrono::milliseconds> wait);
  Status release();

  const std::shared_ptr<LockState>& state() const { return state_; }
  // In the child of a fork() the thread is gone, and its mutexes may be locked for ever.
  bool is_inherited() const { return process_.is_inherited(); }

 private:
  Status start(std::optional<std::chrono::milliseconds> wait);
  void run(std::optional<std::chrono::milliseconds> wait);

  const ProcessMark process_;
  const std::shared_ptr<LockState> state_;

  std::mutex thread_mutex_;  // It is held while the thread is started or joined.
  std::thread thread_;
};

}  // namespace ringkv
