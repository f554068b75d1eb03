// Tells a restore whether the cluster is without other clients. It asks a node twice a second, and only the
// constructor waits for the answer. Without an answer, the cluster counts as busy.
#pragma once

#include <atomic>
#include <chrono>
#include <memory>

#include "ringkv/store.h"

namespace ringkv::backup {

class IdleWatch {
 public:
  // The store must outlive the watch.
  IdleWatch(Store& store, std::chrono::milliseconds timeout);

  bool is_idle();

 private:
  using Clock = std::chrono::steady_clock;

  // The store's callback shares it, because that may outlive the watch.
  struct Answer {
    std::atomic<bool> is_idle = false;
    std::atomic<bool> is_awaited = false;
  };

  Store& store_;
  const std::chrono::milliseconds timeout_;
  const std::shared_ptr<Answer> answer_ = std::make_shared<Answer>();
  Clock::time_point asked_at_ = Clock::now();
};

}  // namespace ringkv::backup
