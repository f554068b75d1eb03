// Lets one thread end the waits of other threads. Any thread may use these classes, also after a fork().
#pragma once

#include <semaphore.h>

#include <atomic>
#include <memory>
#include <set>

namespace ringkv::c_api {

// One thread sleeps on this object until another thread wakes it. A wake() before the sleep() is not lost.
class Wakeup {
 public:
  Wakeup();
  ~Wakeup();
  Wakeup(const Wakeup&) = delete;
  Wakeup& operator=(const Wakeup&) = delete;

  void sleep();
  void wake();

 private:
  sem_t semaphore_{};
};

// A switch that is turned on once, and then wakes its subscribers.
class Cancellation {
 public:
  // While this object lives, cancel() wakes the Wakeup. Check is_cancelled() after creating it.
  class Subscription {
   public:
    Subscription(Cancellation& cancellation, std::shared_ptr<Wakeup> wakeup);
    ~Subscription();
    Subscription(const Subscription&) = delete;
    Subscription& operator=(const Subscription&) = delete;

   private:
    Cancellation& cancellation_;
    const std::shared_ptr<Wakeup> wakeup_;
  };

  void cancel();
  bool is_cancelled() const { return is_cancelled_; }

 private:
  std::atomic<bool> is_cancelled_ = false;
  // The Wakeups have shared owners, because a child process inherits them without the threads that sleep on
  // them.
  std::set<std::shared_ptr<Wakeup>> subscribers_;
};

}  // namespace ringkv::c_api
