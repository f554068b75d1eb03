// The thread of a Lock. It takes the lease, renews it until it is lost or released, and then gives it back.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "base/environment/forks.h"
#include "client/api/lock/lease.h"
#include "client/api/lock/lock_state.h"
#include "ringkv/lock.h"

namespace ringkv {

class LockThread {
 public:
  LockThread(Store& store, std::string name, LockOptions options);

  // These two are those of Lock. release() must be called before the object is destroyed.
  Result<uint64_t> acquire(std::optional<std::chrono::milliseconds> wait);
  Status release();

  const std::string& name() const { return name_; }
  const LockState& state() const { return *state_; }
  // In the child of a fork() the thread is gone, and its mutexes may be locked for ever.
  bool is_inherited() const { return process_.is_inherited(); }

 private:
  Status start(std::optional<std::chrono::milliseconds> wait);
  void run(std::optional<std::chrono::milliseconds> wait);
  void abandon(Lease& lease, const Status& why);
  bool keep(Lease& lease);

  const ProcessMark process_;
  Store& store_;
  const std::string name_;
  const LockOptions options_;
  const std::shared_ptr<LockState> state_ = std::make_shared<LockState>();

  std::mutex thread_mutex_;  // It is held while the thread is started or joined.
  std::thread thread_;
  bool has_started_ = false;
  Status released_;  // The thread sets it before it ends.
};

}  // namespace ringkv
