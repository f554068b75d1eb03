// A Lock that keeps its store alive until it is released. Any thread may use this class.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "base/environment/forks.h"
#include "ringkv/lock.h"

namespace ringkv::c_api {

class StoreLock {
 public:
  StoreLock(std::shared_ptr<Store> store, std::string name, LockOptions options)
      : store_(std::move(store)), lock_(*store_, std::move(name), std::move(options)) {}

  Lock& lock() { return lock_; }

  Status release() {
    Status status = lock_.release();
    std::shared_ptr<Store> dropped;  // A client must be destroyed outside the mutex.
    const std::lock_guard guard(mutex_);
    dropped = std::move(store_);
    return status;
  }

 private:
  ForkSafeMutex mutex_;
  std::shared_ptr<Store> store_;  // under the mutex; null after release()
  Lock lock_;
};

}  // namespace ringkv::c_api
