#include "c_api/cancellation.h"

#include <cerrno>
#include <mutex>
#include <utility>

#include "base/environment/forks.h"

namespace ringkv::c_api {
namespace {

// One mutex guards the subscribers of all cancellations, so that request options stay cheap to create. It is
// never destroyed, because other threads may still make calls while the process exits.
ForkSafeMutex& subscribers_mutex() {
  static auto* const mutex = new ForkSafeMutex();
  return *mutex;
}

}  // namespace

Wakeup::Wakeup() { sem_init(&semaphore_, 0, 0); }
Wakeup::~Wakeup() { sem_destroy(&semaphore_); }

void Wakeup::sleep() {
  while (sem_wait(&semaphore_) != 0 && errno == EINTR) {
  }
}

void Wakeup::wake() { sem_post(&semaphore_); }

Cancellation::Subscription::Subscription(Cancellation& cancellation, std::shared_ptr<Wakeup> wakeup)
    : cancellation_(cancellation), wakeup_(std::move(wakeup)) {
  const std::lock_guard lock(subscribers_mutex());
  cancellation_.subscribers_.insert(wakeup_);
}

Cancellation::Subscription::~Subscription() {
  const std::lock_guard lock(subscribers_mutex());
  cancellation_.subscribers_.erase(wakeup_);
}

void Cancellation::cancel() {
  if (is_cancelled_.exchange(true)) return;
  const std::lock_guard lock(subscribers_mutex());
  for (const std::shared_ptr<Wakeup>& subscriber : subscribers_) subscriber->wake();
}

}  // namespace ringkv::c_api
